#!/bin/sh
# up.sh check|update PATH JOBS OFFLINE
# `check` changes nothing, and succeeds if `update` has nothing to do.
#
# `update` records a checksum of the configuration and of the ids of the running containers. `config --hash`
# cannot replace that record: in many versions of Compose it ignores env_file, and so never matches a container.
set -eu
task=$1 path=$2 jobs=$3 offline=$4
records=/var/lib/ccm-roles/compose

fail() { printf '%s\n' "$*" >&2; exit 1; }
checksum() { sha256sum | cut -d ' ' -f 1; }

# Without a file here, Compose would start the project of a folder further up.
has_project() {
    for file in compose.yaml compose.yml docker-compose.yaml docker-compose.yml; do [ ! -f $file ] || return 0; done
    grep -qs '^COMPOSE_FILE=' .env
}

# Sets `state` to the checksum. Fails if a service does not run.
read_state() {
    containers=''
    for service in $services; do
        case " $jobs " in *" $service "*) continue ;; esac
        ids=$(docker compose ps --quiet --status running -- "$service")
        [ -n "$ids" ] || fail "$service does not run: see docker compose logs in $path, or add it to compose_jobs"
        containers="$containers $ids"
    done
    state=$({ printf '%s\n' "$config"; echo "$containers" | tr ' ' '\n' | sort; } | checksum)
}

[ "$offline" = false ] || fail "Compose needs a running system: skip the role if the fact offline is set, and apply it after the boot"
[ -d "$path" ] || fail "$path is not a folder"
cd "$path"
has_project || fail "$path has no compose.yaml"
record=$records/$(pwd | checksum)
config=$(docker compose config)
services=$(docker compose config --services)

if [ "$task" = check ]; then
    read_state
    grep -qsx "$state" "$record"
    exit
fi

# Compose only warns of such a variable, and would move a volume at ${DATA}/db to an empty /db.
missing=$(docker compose config 2>&1 >/dev/null | sed -n 's/.*The \(.*\) variable is not set.*/\1/p' | tr -d '\\"' | sort -u | xargs)
[ -z "$missing" ] || fail "variables are not set: $missing. Set them in $path/.env, and write NAME= for an optional one"

# A failure can leave a part of the new configuration running.
rm -f "$record"
docker compose up -d
read_state
# The configuration can hold passwords, which its checksum would help to guess.
umask 077
mkdir -p $records
echo "$state" >"$record"
