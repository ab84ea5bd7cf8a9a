# The user captures the folder of a Compose stack while its databases are open. A week later the user applies the site.
# Right: each database is left out with its journals, whatever its size and mode, and keeps its new rows.
. "$LIB/capture.sh"
need python3
coproc python3 -uc '
import functools, sqlite3, sys
connect = functools.cache(lambda name: sqlite3.connect("/opt/vault/" + name, isolation_level=None))
for line in sys.stdin:
    name, statement = line.split(" ", 1)
    print(*(row[0] for row in connect(name).execute(statement)))'
# sql NAME STATEMENT: sets `answer`. Each name has one connection, which stays open.
sql() { echo "$*" >&"${COPROC[1]}"; read -r answer <&"${COPROC[0]}" || fail "SQLite refuses: $*"; }
has_row() { sql "./$1" 'select * from notes'; [ "$answer" = new ] || fail "the run has put back the database $1"; }

put /opt/vault/compose.yaml 644 'services: {vault: {image: vault, volumes: [".:/data"]}}'
databases=(plain.sqlite3 kept small.db large.db private.db)
sql large.db 'create table filler as select zeroblob(2000000)'
sql kept 'pragma journal_mode=persist'
for name in {small,large,private}.db; do sql $name 'pragma journal_mode=wal'; done
for name in "${databases[@]}"; do sql "$name" 'create table notes(text)'; done
chmod 644 /opt/vault/*; chmod 600 /opt/vault/private.db*

captures /opt/vault
for name in "${databases[@]}" kept-journal {small,large,private}.db-{wal,shm}; do left_out "/opt/vault/$name"; done
[ "$(ls site/files/opt/vault)" = compose.yaml ] && [ ! -e site/secrets.yaml ] || fail "the site has a part of a database"
! grep WARN said.txt || fail "a needless warning"
for name in "${databases[@]}"; do sql "$name" "insert into notes values('new')"; done
stable site
for name in "${databases[@]}"; do has_row "$name"; done

# A database that is named itself gets a warning, whose advice keeps the rows.
rm -r site; sql named.db 'create table notes(text)'; chmod 644 /opt/vault/named.db
captures /opt/vault/named.db
grep -q 'replace: false' said.txt || fail "no warning"
sed -i 's/source:/replace: false, &/' site/manifest.yaml
sql named.db "insert into notes values('new')"
stable site; has_row named.db
