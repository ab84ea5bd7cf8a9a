# The user copies the manifests of `ccm help manifest`, and types each command line that any help shows.
# Right: all succeed. They are taken from the help, so a new example is run too.
# Tier: system
. "$LIB/ssh.sh"
. "$LIB/apt.sh"
# block TOPIC N: the Nth indented block of a topic, after its usage.
block() { ccm help "$1" | awk -v n="$2" '/^    [^ ]/ && !last && !open { open = 1; count++ } /^[^ ]/ { open = 0 } open && count == n; { last = NF }'; }
# commands COMMAND...: the commands below this one, at any depth.
commands() {
    local name
    for name in $(ccm help "$@" | sed -n '/^Commands:/,/^$/s/^  \([a-z]\+\) .*/\1/p'); do echo "$@" "$name"; commands "$@" "$name"; done
}

empty_apt
install -D /dev/stdin chrony/etc/init.d/chrony <<'END'
#!/bin/sh
### BEGIN INIT INFO
# Provides: chrony
# Default-Start: 2 3 4 5
# Default-Stop: 0 1 6
### END INIT INFO
case $1 in start) : >/run/chrony.up ;; status) [ -e /run/chrony.up ] || exit 3 ;; esac
END
deb main chrony 1; publish main; rm -f /usr/sbin/policy-rc.d
useradd -m ann; useradd -m bob
target gate 2201

{ block manifest 1; block manifest 2; } >site.yaml; works site.yaml
{ block manifest 3; block manifest 4; } | manifest; works
block manifest 5 >m.yaml; block manifest 6 >users.jet; works
[ -e /srv/app/start ] && [ -e /home/bob/.hushlogin ] || fail "a manifest is missing"
install -Dm 644 site.yaml old/site.yaml

start_agent() {
    install -Dm 644 site.yaml /etc/choria/ccm/site.yaml
    block agent 1 | grep -v https: >/etc/choria/ccm/agent.yaml
    ccm agent >agent.log 2>&1 &
    within 10 ccm agent status --exit-code >/dev/null 2>&1 || fail "setup: $(tail -1 agent.log)"
}
topics=$(eval "$(ccm --completion-script-bash)"; COMP_WORDS=(ccm help '') COMP_CWORD=2; _ccm; printf '%s\n' "${COMPREPLY[@]}")
count=0
while read -r -u 3 topic; do
    echo Old >/etc/motd
    [ "$topic" != agent ] || { start_agent; agent=$!; }
    while read -r -u 4 example; do
        eval "$example" >out.txt 2>&1 || fail "$example exits $?: $(tail -2 out.txt)"
        count=$((count + 1))
    done 4< <(ccm help $topic | grep '^    ccm ')
    [ "$topic" != agent ] || { kill "$agent"; wait "$agent"; }
done 3< <({ echo; commands; echo "$topics"; } | sort -u)
[ $count -ge 30 ] || fail "only $count examples were found"
