# A running project has an optional variable that is not set. Its configuration is the one that the role has started.
# Right: the run is stable.
# Evidence: https://github.com/immich-app/immich/issues/1141
. "$LIB/role-calls.sh"
. "$LIB/compose.sh"
mkdir /srv/shop; echo PROXY= >/srv/shop/.env
printf '%s\n' services: '  db: {image: db, environment: ["PROXY=${PROXY}"]}' >/srv/shop/compose.yaml
calls compose 'compose_path: /srv/shop'; applies
has_text /run/ups shop
: >/srv/shop/.env; stable
