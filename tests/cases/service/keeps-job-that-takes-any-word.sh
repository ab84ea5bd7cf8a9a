# A script does its work for any word but `stop`. It has `status` in a comment, or in a path.
# Right: neither a dry run nor a run that only enables it starts it.
. "$LIB/init-scripts.sh"
scripts_only; manifest <<<'- service: [reset: {ensure: running}]'; manifest boot.yaml <<<'- service: [reset: {ensure: unmanaged, enable: true}]'
for text in $'# Wipes the data. The status LED blinks.\n[ "$1" = stop ] && exit 0\ntouch /run/wiped' \
    $'case $1 in stop) ;; *) echo 1 >/run/status; touch /run/wiped ;; esac'; do
    program /etc/init.d/S20reset <<<"$text"; applies --noop m.yaml; stable boot.yaml; [ ! -e /run/wiped ] || fail "the script has run: $text"
done
