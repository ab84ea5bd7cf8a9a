# Shows whether a run has stopped before its first change.
# site [SECTIONS] <<EOF: writes m.yaml from these sections and resources. Its first resource writes /srv/first.
site() { { echo '- file: [/srv/first: {content: x}]'; cat; } | manifest; echo "${1:-}" >>m.yaml; }
# database: makes a folder that must stay.
database() { mkdir -p /srv/db && echo rows >/srv/db/table; }
# stops TEXT [ARGUMENTS]: the run must exit 1 before its first change, and say that text.
stops() { refuses 1 "$@"; [ ! -e /srv/first ] || fail "the run has changed the machine before it stopped"; }
# unwritten PATH: the refused run must not have written that path.
unwritten() { [ ! -e "$1" ] || fail "$1 was written"; }
# srv_has NAME...: /srv must have exactly these entries, in the order of ASCII.
srv_has() { [ "$(LC_ALL=C ls /srv)" = "$(printf '%s\n' "$@")" ] || fail "/srv has $(ls /srv)"; }
