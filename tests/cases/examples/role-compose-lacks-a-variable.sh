# A running project is changed to take its data folder from a variable of the login, which the role lacks.
# Right: the run fails and names the variable, instead of restarting the database on an empty /db. The old project is still stable.
. "$LIB/role-calls.sh"
. "$LIB/compose.sh"
data_in() { printf 'services:\n  db: {image: db, volumes: ["%s/db:/var/lib/db"]}\n' "$1" >/srv/shop/compose.yaml; }
mkdir /srv/shop; data_in /srv/data
calls compose 'compose_path: /srv/shop'; applies
data_in '${DATA_DIR}'; DATA_DIR=/srv/data refuses 4 'not set: DATA_DIR. Set them in /srv/shop/.env, and write NAME='
data_in /srv/data; stable
has_text /run/ups shop
