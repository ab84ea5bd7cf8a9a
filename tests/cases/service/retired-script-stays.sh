# A site with `retire` drops a service and its numbered script.
# Right: the script is removed, as the dry run says.
. "$LIB/numbered-scripts.sh"
. "$LIB/retire.sh"
scripts_only
script S60preview preview previewd 101
revision <<'END'
- file: [/etc/init.d/S60preview: {source: S60preview, mode: "0755"}]
- service: [preview: {enable: true}]
END
applies
revision <<<'- file: [/etc/camera.conf: {content: x}]'
applies; ! runs previewd 101 || fail "the daemon runs"
[ "$(ls /etc/init.d)" = rcS ] || fail "/etc/init.d has $(ls /etc/init.d)"
stable
