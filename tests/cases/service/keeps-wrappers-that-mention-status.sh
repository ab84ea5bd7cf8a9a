# Enabled scripts pass their action on. `status` is an option, a variable or a noun, or the program runs in the background.
# Right: none is asked, since that would run its job or start another daemon.
. "$LIB/init-scripts.sh"
scripts_only; manifest <<<'- service: [load: {ensure: unmanaged, enable: true}]'
program /opt/ctl <<<'touch /run/asked'
for text in '/opt/ctl --status-file /run/m "$@"' $'/opt/ctl "$1"\nstatus=$?\nexit $status' \
    $'# Passes the exit status on.\n/opt/ctl "$1"' $'# Blinks the status LED\n/opt/ctl\nlogit "led $1"' \
    $'# start, stop or status\n/opt/ctl "$@" &\nwait'; do
    program /etc/init.d/S20load <<<"$text"; applies --noop m.yaml; stable; [ ! -e /run/asked ] || fail "the script has run: $text"
done
