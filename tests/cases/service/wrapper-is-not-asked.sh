# An init script passes each action to a control program. At most a comment names `status`. The service is down.
# Right: it is started. A program that answers with its usage makes the script a job, and `has_status` overrules ccm.
. "$LIB/init-scripts.sh"
scripts_only
control='case $1 in start) touch /run/up ;; stop) rm -f /run/up ;; status) test -e /run/up || exit 3 ;; *) exit 1 ;; esac'
program /opt/printctl <<<"$control"; program /opt/appctl <<<"$control"
starts() { rm -f /run/up; applies; [ -e /run/up ] || fail "exit 0, and the service is down: $(cat /etc/init.d/S50app)"; stable; }
manifest <<<'- service: [app: {}]'
program /etc/init.d/S50app <<<$'# start, stop or status\n/opt/printctl "$1"'; starts
program /etc/init.d/S50app <<<$'# Also answers status.\nexec /opt/appctl "$@"'; starts

manifest <<<'- service: [app: {has_status: true}]'
program /etc/init.d/S50app <<<'exec /opt/appctl "$@"'; starts
rm /run/up; applies --undoable m.yaml; ends 0 ccm undo; [ ! -e /run/up ] || fail "the undo leaves the service up"

program /opt/appctl <<<'case $1 in start) touch /run/up ;; *) echo "unknown: $1"; echo "Usage: appctl start"; exit 2 ;; esac'
refuses 4 'remove `has_status: true`'
manifest <<<'- service: [app: {}]'
program /etc/init.d/K50job <<<$'# Also answers status.\nexec /opt/appctl "$@"'; sed -i s/app/job/ m.yaml; starts

for code in 1 64; do
    program /opt/appctl <<<"[ \$1 = start ] || exit $code"; refuses 4 'write `has_status: false`'
done

program /opt/appctl <<<'touch /run/asked'
manifest <<<'- service: [job: {has_status: false}]'
stable; [ ! -e /run/asked ] || fail "the script was asked"

program /etc/init.d/S50app <<<'case $1 in start) touch /run/up ;; status) echo "usage of quota: 0"; test -e /run/up || exit 3 ;; esac'
manifest <<<'- service: [app: {}]'; starts
