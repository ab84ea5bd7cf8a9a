# Release 1 ships a script and disables it. Release 2 ships a new script and enables it.
# Right: the daemon runs with the new script.
. "$LIB/numbered-scripts.sh"
scripts_only
release() {
    script S60preview preview previewd "$1"
    manifest <<END
- file: [/etc/init.d/S60preview: {source: S60preview, mode: "0755"}]
- service: [preview: {ensure: $2, enable: $3, subscribe: ["file#/etc/init.d/S60preview"]}]
END
    applies
}
release 101 stopped false
release 102 running true
cmp -s S60preview /etc/init.d/S60preview && runs previewd 102 || fail "the old script is back: $(pgrep -a previewd)"
[ ! -e /etc/init.d/K60preview ] || fail "a second script stays"
