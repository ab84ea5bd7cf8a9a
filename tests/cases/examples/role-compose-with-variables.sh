# A project has its variable in .env, another with an empty default, and a `version`, of which Compose warns.
# Right: it starts, and the next run is stable.
. "$LIB/role-calls.sh"
. "$LIB/compose.sh"
mkdir /srv/shop
printf '%s\n' 'version: "3"' services: '  db: {image: "db${TAG:-}", volumes: ["${DATA_DIR}/db:/var/lib/db"]}' >/srv/shop/compose.yaml
echo DATA_DIR=/srv/data >/srv/shop/.env
calls compose 'compose_path: /srv/shop'; applies; stable
has_text /run/ups shop
