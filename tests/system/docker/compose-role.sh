# The user hands a running project to examples/roles/compose, and later changes it. Docker and Compose are those of Debian 13.
# Right: a client always gets the old data, also after a forgotten variable or a missing image. Only a change replaces the container.
. "$LIB/role-calls.sh"
need dockerd busybox

# The engine gets a cgroup of its own and no bridge. Its containers use the loopback of this copy.
mount -t cgroup2 none /sys/fs/cgroup && group=$(mktemp -d /sys/fs/cgroup/case.XXXXXX) || { echo "needs cgroup2"; exit 77; }
trap 'kill -9 $engine; PATIENCE=25 within 5 find "$group" -depth -type d -delete 2>/dev/null' EXIT
(echo $BASHPID >"$group/cgroup.procs"
    container=case exec unshare --cgroup --pid --fork --kill-child --mount-proc sh -ec '
        mount -o bind,ro /proc/sys /proc/sys; umount /sys/fs/cgroup; mount -t cgroup2 none /sys/fs/cgroup
        dockerd --bridge none --iptables=false --ip6tables=false --ip-forward=false --storage-driver vfs') >engine.txt 2>&1 &
engine=$!; disown
within 30 docker info >/dev/null 2>&1 || fail "setup: the engine does not start: $(tail -n 3 engine.txt)"
busybox_system image
for tag in 1 2; do echo $tag >image/version; tar -cf image.tar -C image .; quietly docker import image.tar shop:$tag; done

mkdir -p /srv/{shop,data/db}; echo orders >/srv/data/db/orders; echo MODE=old >/srv/shop/web.env
cat >/srv/shop/compose.yaml <<'END'
services:
  web:
    image: shop:1
    pull_policy: never
    network_mode: host
    stop_signal: SIGKILL
    command: httpd -f -p 127.0.0.1:8080 -h /
    env_file: web.env
    environment: ["PROXY=${PROXY}"]
    volumes: ["${DATA_DIR}/db:/db"]
END
compose() { env -C /srv/shop DATA_DIR=/srv/data PROXY= docker compose "$@"; }
answers() { [ "$(busybox wget -qO- http://127.0.0.1:8080/{version,db/orders} 2>/dev/null | xargs)" = "$1 orders" ]; }
# serves TAG: a client gets the data from that image.
serves() { within 20 answers "$1" || fail "line ${BASH_LINENO[0]}: the client does not get the data from shop:$1"; }
quietly compose up -d; serves 1; first=$(compose ps -q)

calls compose 'compose_path: /srv/shop'
DATA_DIR=/srv/data refuses 4 'not set: DATA_DIR PROXY.'; serves 1
printf '%s\n' DATA_DIR=/srv/data PROXY= >/srv/shop/.env; settles; serves 1
[ "$(compose ps -q)" = "$first" ] || fail "the container was replaced without a change"

sed -i s/shop:1/shop:3/ /srv/shop/compose.yaml; refuses 4 'No such image'; serves 1
sed -i s/shop:3/shop:2/ /srv/shop/compose.yaml; settles; serves 2
echo MODE=new >/srv/shop/web.env; settles
compose exec -T web env | grep -qx MODE=new || fail "the container lacks the new env_file"
quietly compose stop; settles; serves 2

echo '  once: {image: "shop:2", pull_policy: never, network_mode: host, volumes: ["~/job:/job"], command: touch /job/done}' >>/srv/shop/compose.yaml
calls compose 'compose_path: /srv/shop, compose_jobs: [once]'; settles
within 20 test -e /root/job/done || fail "the job has not run in /root"
stable
