# A stand-in for `docker compose` 5.5, which follows its source. /run/engine/PROJECT/SERVICE has the id of a running container.
# /run/ups lists the projects that were started. A service named `once` ends at once, and the image `missing` cannot be pulled.
# It warns of a `version`, and of each ${NAME} that is not set.
rm -f /usr/bin/docker
install /dev/stdin /usr/local/bin/docker <<'END'
#!/bin/bash
project=/run/engine/${PWD##*/}
services() { sed -n 's/^  \([a-z]*\):.*/\1/p' compose.yaml | shuf; }
[ "$2" = config ] || [ ! -e /run/engine-is-down ] || { echo 'failed to connect to the docker API' >&2; exit 1; }
warn() { echo "time=\"$(date +%FT%T.%N)\" level=warning msg=\"$1\"" >&2; }
for name in $(grep -soP '\$\{\K\w+(?=\})' compose.yaml); do
    [ -v "$name" ] || grep -qs "^$name=" .env || warn "The \\\"$name\\\" variable is not set. Defaulting to a blank string."
done
! grep -qs ^version: compose.yaml || warn 'version is obsolete'
case $* in
    'compose config') grep -v '^#' compose.yaml ;;
    'compose config --services') services ;;
    'compose ps --quiet --status running -- '*) [ ! -e "$project/$7" ] || cat "$project/$7" ;;
    'compose up -d')
        echo "${PWD##*/}" >>/run/ups
        if grep -q 'image: missing' compose.yaml; then echo 'pull access denied' >&2; exit 1; fi
        mkdir -p "$project"
        for service in $(services | grep -vx once); do grep "^  $service:" compose.yaml | sha256sum | cut -c -64 >"$project/$service"; done ;;
    *) echo "the stand-in lacks: $*" >&2; exit 1 ;;
esac
END
