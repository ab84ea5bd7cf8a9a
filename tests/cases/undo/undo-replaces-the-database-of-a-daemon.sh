# A daemon keeps an open SQLite database below /etc, and writes to it while an unrelated command of a trial runs. Nobody confirms the trial.
# Right: the database has all rows that the daemon has committed.
# Tier: slow
. "$LIB/timer.sh"
need python3 systemctl
mkdir /etc/resolver
cat >daemon.py <<'END'
import os, sqlite3, time
db, rows = sqlite3.connect("/etc/resolver/queries.db", isolation_level=None), 0
db.executescript("pragma journal_mode=wal; create table queries(name)")
while not os.path.exists("/run/stop"):
    db.executescript("insert into queries values('a'); pragma wal_checkpoint")
    rows += 1
    open("/run/rows", "w").write(str(rows))
    time.sleep(0.1)
db.close()
END
python3 daemon.py & daemon=$!
within 20 test -e /run/rows || fail "setup: no daemon"
manifest <<<'- exec: [sleep 1: {undo: "true"}]'
hold_timers 1; applies --confirm-within 2s m.yaml
undone() { ccm history | grep -q undone; }
within 30 undone || fail "the trial was not undone"
sleep 2; touch /run/stop; wait $daemon
stored=$(python3 -c 'import sqlite3; print(*sqlite3.connect("/etc/resolver/queries.db").execute("select count(*) from queries").fetchone())')
[ "$stored" = "$(cat /run/rows)" ] || fail "$(cat /run/rows) rows were committed, and $stored are left"
