# A site drops a service and its numbered script, which somebody has edited.
# Right: the edit stays, but the boot does not start the script.
. "$LIB/numbered-scripts.sh"
. "$LIB/retire.sh"
scripts_only
script S60preview preview previewd 101
revision <<'END'
- file: [/etc/init.d/S60preview: {source: S60preview, mode: "0755"}]
- service: [preview: {enable: true}]
END
applies; echo '# by hand' >>/etc/init.d/S60preview
revision <<<'- file: [/etc/camera.conf: {content: x}]'; applies
grep -q 'by hand' /etc/init.d/*preview || fail "the edit is gone"
boot; ! runs previewd 101 || fail "the daemon runs"
