# Enabled jobs have `status` in a comment or a variable. One prints its usage, as that of sysctl on Buildroot; one ignores its arguments.
# Right: each is stable, and is not run.
. "$LIB/init-scripts.sh"
scripts_only; manifest <<<'- service: [load: {ensure: running}]'
for text in $'# Its exit status is zero.\ncase $1 in start) touch /run/loaded ;; *) echo "Usage: $0 {start|stop}"; exit 1 ;; esac' \
    $'# Its exit status is zero.\ntouch /run/loaded' 'case $1 in start) touch /run/loaded; status=$? ;; *) exit 1 ;; esac'; do
    program /etc/init.d/S20load <<<"$text"; stable; [ ! -e /run/loaded ] || fail "the job has run: $text"
done
