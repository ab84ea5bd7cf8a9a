# With `confirm_within`, revisions remove, empty or garble each file that the agent reads, or change its settings.
# Then each board is rebooted, and a good revision is published, signed and encrypted.
# Right: each bad revision is undone or kept as the table says, and each board reaches the good one without a login.
# strace shows that the agent reads no file without a row.
# Tier: system
need strace ssh-keygen
. "$LIB/boards.sh"
servers; jwt_server
CONTEXT=/root/.config/nats/context/CCM.json STATE=/var/lib/ccm

# Kinds of boards, which differ from the usual one before their first boot.
usual() { :; }
dns() { sed -i s/hosts.test/dns.test/ ".$CONTEXT"; }
http() { by_http=1; echo 'manifests: ["http://hosts.test:8080/{{ Facts.host.info.hostname }}.ccm"]' >".$CONF/agent.yaml"; }
fixed() { echo "manifests: [obj://FLEET/$name.ccm]" >".$CONF/agent.yaml"; }
ssh_key() { rm ".$CONF/identity"; mkdir root/.ssh; ssh-keygen -q -t ed25519 -N '' -f root/.ssh/id_ed25519; recipient=$(<root/.ssh/id_ed25519.pub); }
two_keys() { cp ../other.pub ".$CONF/keys"; }
own_program() { rm bin/ccm; cp ../program bin/ccm; }
linked() { mv bin/ccm bin/ccm-1; ln -s ccm-1 bin/ccm; }
jwt() { export NATS_CONTEXT=JWT; cp ../login.creds root; echo '{"url": "nats://hosts.test:4223", "creds": "~/login.creds"}' >".$CONTEXT"; }
shared_cache() { echo 'cache_dir: /srv' >>".$CONF/agent.yaml"; }
# A name from DHCP yields to /etc/hostname, but a name from a container's runtime does not.
dhcp() { rm etc/hostname; default=$name; }
container() { echo image >etc/hostname; given=$name; }
# These change the rest of the row.
power_cut() { own_program; cuts_power=1 stays_on=1; }
container_cut() { container; power_cut; }
dhcp_cut() { dhcp; power_cut; }
no_reboot() { stays_on=1; }
new_key() { next="signer=/case/other.key"; }
new_identity() { next="recipient=$(age-keygen -y ../other.age)"; }

has_objected() { grep -q 'cannot be confirmed yet' agent.log; }
outcome() { local file; for file in state/journal/1.{kept,undone}; do [ ! -e "$file" ] || { echo "${file##*.}"; return; }; done; false; }
has_ended() { outcome >/dev/null; }
is_applied() { grep -q 'Applied the manifest' agent.log; }

# try NUMBER KIND EXPECTED RESOURCE: one board and one bad revision. CACHE and NAME stand for its folder in the cache and its name.
try() {
    board "b$1"; trap power_off EXIT; $2
    offer one; boot
    within 60 is_applied && has one || fail "setup: $(tail -n 2 agent.log)"
    power_off; echo 'confirm_within: 6s' >>".$CONF/agent.yaml"
    local cache=(state/source/*"$name"*) resource=${4//NAME/$name}
    offer two "${resource//CACHE/$STATE/source/${cache[0]##*/}}"
    [ -z "$traces" ] || set -- "$@" strace -f -y -qq -z -e trace=open,openat,openat2,execve -o calls
    boot "${@:5}"
    if [ "$3" = undone ]; then
        within 60 eval 'has_objected || has_ended'
        if [ -n "$cuts_power" ]; then boot; else echo any >timer; fi
    fi
    within 60 has_ended || fail "the trial does not end: $(tail -n 1 agent.log)"
    # After a power cut, the board has had its reboot. Another row must recover without one.
    [ -n "$stays_on" ] || power_off
    eval "$next"; offer good
    [ -n "$stays_on" ] || boot
    within 60 has good || fail "$(outcome) and STRANDED: $(tail -n 1 agent.log)"
    [ "$(outcome)" = "$3" ] || fail "$(outcome) and reached, but must be $3"
    echo "$3 and reached"
}

# row TITLE KIND EXPECTED RESOURCE: starts a row as soon as there is room.
rows=0 running=0
row() {
    ((++running <= 24)) || wait -n "${boards[@]}" 2>/dev/null
    ((rows++)); titles[rows]=$1
    (try $rows "${@:2}") >"$rows.result" 2>&1 & boards[rows]=$!
}
writes() { echo "file: {name: $1, ensure: present, content: '$2'}"; }
copies() { echo "file: {name: $1, ensure: present, source: /case/$2}"; }
chmods() { echo "file: {name: $1, ensure: ${3:-present}, mode: '$2'}"; }
runs() { echo "exec: {name: script, provider: shell, command: '$1'}"; }
sets() { echo "line: {name: setting, path: $CONF/agent.yaml, line: '$1', pattern: '^${1%%:*}:'}"; }
# file PATH REMOVED EMPTIED GARBLED [KIND]: three rows, each with its outcome.
file() {
    echo "$1" >>covered
    row "$1 removed" "${5:-usual}" "$2" "file: {name: $1, ensure: absent}"
    row "$1 emptied" "${5:-usual}" "$3" "$(writes "$1" '')"
    row "$1 garbled" "${5:-usual}" "$4" "$(writes "$1" '[non: sense')"
}

traces=1 row 'nothing, under strace' usual kept "$(writes /srv/other x)"
file /opt/bin/ccm undone undone undone own_program
# An agent.yaml with `ensure: absent` retires the agent: see trials-that-move-or-retire-it.sh.
echo $CONF/agent.yaml >>covered
cp -a common$CONF without; rm without/agent.yaml
row 'agent.yaml purged' usual undone "file: {name: $CONF, ensure: directory, source: /case/without, recurse: true, purge: true}"
row 'agent.yaml removed by a command' usual undone "exec: {name: /bin/rm $CONF/agent.yaml}"
row 'agent.yaml emptied' usual undone "$(writes $CONF/agent.yaml '')"
row 'agent.yaml garbled' usual undone "$(writes $CONF/agent.yaml '[non: sense')"
file $CONF/policy.yaml kept kept undone
file $CONF/undo.yaml kept kept undone
file $CONF/keys/fleet.pub undone undone undone
file $CONF/identity undone undone undone
file /root/.ssh/id_ed25519 undone undone undone ssh_key
file $CONF/facts.yaml undone undone undone
file $CONF/facts.json kept undone undone
file $CONF/facts.d/rack.yaml kept kept undone
file $CONF/data.yaml undone undone undone
file $CONTEXT undone undone undone
for path in /root/{login.nk,ca.pem,client.pem,client.key} /etc/{hostname,hosts}; do file $path undone undone undone; done
file /root/login.creds undone undone undone jwt
file /etc/resolv.conf undone undone undone dns
file /etc/passwd undone undone undone
file $STATE/bundles/NAME kept undone undone
file $STATE/bundles/NAME@run undone undone undone
file CACHE/.ccm-source kept undone undone
file $STATE/source/trial kept undone undone
for path in $STATE/source/paused CACHE.undone CACHE/manifest.yaml; do row "$path garbled" usual undone "$(writes $path '[non: sense')"; done
file $STATE/time kept kept kept
for path in $STATE/{pending,unfinished,journal/0.kept}; do row "$path garbled" usual kept "$(writes $path '[non: sense')"; done
row 'a time in the far future' usual undone "$(writes $STATE/time 9999999999)"
row 'the cache removed' usual kept "file: {name: $STATE/source, ensure: absent, force: true}"

for path in /etc/{hosts,hostname} $CONF/facts.yaml; do row "$path garbled by a command" usual undone "$(runs "echo [non >$path")"; done
row '/etc/resolv.conf emptied by a command' dns undone "$(runs ': >/etc/resolv.conf')"
row 'a new name by a command' no_reboot undone "$(runs 'echo kiosk >/etc/hostname; hostname kiosk')"
row 'a file beside the cache' shared_cache kept "$(writes /srv/other x)"
row 'the trial garbled in another cache_dir' shared_cache undone "$(writes /srv/trial '[non: sense')"
row 'no /etc/hostname' dhcp kept "$(writes /srv/other x)"
row 'a first /etc/hostname' dhcp undone "$(writes /etc/hostname kiosk)"
row 'a first /etc/hostname with the same name' dhcp kept 'hostname: {name: NAME}'
row 'program not executable' own_program undone "$(chmods /opt/bin/ccm 0644)"
row 'link to the program removed' linked undone 'file: {name: /opt/bin/ccm, ensure: absent}'
row 'keys/ removed' usual undone "file: {name: $CONF/keys, ensure: absent, force: true}"
row 'keys/ writable by all' usual kept "$(chmods $CONF/keys 0777 directory)"
row 'key writable by all' usual undone "$(chmods $CONF/keys/fleet.pub 0666)"
row 'key garbled beside another' two_keys undone "$(writes $CONF/keys/fleet.pub nonsense)"
row 'nonsense beside the key' usual kept "$(writes $CONF/keys/new.pub nonsense)"
row 'a new key' new_key kept "$(copies $CONF/keys/fleet.pub other.pub)"
row 'a new identity' new_identity kept "$(copies $CONF/identity other.age)"
row 'an unknown login' usual undone "$(copies /root/login.nk other.nk)"
row 'another authority' usual undone "$(copies /root/ca.pem other-tls.pem)"
row 'a journal of 1K' usual undone "$(writes $CONF/undo.yaml 'max_size: 1K')"
row 'an unknown nats_context' usual undone "$(sets 'nats_context: other')"
row 'a cache_dir below a file' usual undone "$(sets 'cache_dir: /etc/hosts/cache')"
row 'another cache_dir' usual kept "$(sets 'cache_dir: /srv/cache')"
row 'missing external data' usual undone "$(sets 'external_data_url: kv://NONE/data')"
row 'another report' usual kept "$(sets 'report: kv://NONE')"
row 'another interval' usual kept "$(sets 'interval: 24h')"
row 'too short an interval' usual undone "$(sets 'interval: 1s')"
row 'a new name until the reboot' usual undone 'hostname: {name: kiosk, persist: false}'
row 'a new name and a fixed address' fixed undone 'hostname: {name: kiosk}'
row 'a domain' usual kept 'hostname: {name: NAME.example.net}'
row 'HTTP: a new name' http undone 'hostname: {name: kiosk}'
row 'HTTP: /etc/hosts emptied' http undone "$(writes /etc/hosts '')"
row 'HTTP: the context removed' http kept "file: {name: $CONTEXT, ensure: absent}"
row 'power cut: agent.yaml garbled' power_cut undone "$(writes $CONF/agent.yaml '[non: sense')"
row 'power cut: program removed' power_cut undone 'file: {name: /opt/bin/ccm, ensure: absent}'
row 'power cut: program not executable' power_cut undone "$(chmods /opt/bin/ccm 0644)"
row 'power cut: a new name' power_cut undone 'hostname: {name: kiosk}'
row 'power cut: /etc/hostname garbled' power_cut undone "$(writes /etc/hostname kiosk)"
row 'power cut: an unused /etc/hostname' container_cut undone "$(writes /etc/hostname kiosk; echo "- $(writes $CONF/agent.yaml '')")"
row 'power cut: a first /etc/hostname' dhcp_cut undone "$(writes /etc/hostname kiosk)"
row 'power cut: trial garbled' power_cut undone "$(writes $STATE/source/trial '[non: sense')"

wait "${boards[@]}" 2>/dev/null
for number in "${!titles[@]}"; do printf '%-52s %s\n' "${titles[number]}" "$(<"$number.result")"; done | tee table
! grep -vE ' (kept|undone) and reached$' table >wrong || fail "$(wc -l <wrong) rows are wrong: $(head -n 1 wrong | tr -s ' ')"
! grep -h '^ccm has a fault' b*/agent.log || fail "ccm has panicked"

# These files need no row. The kernel's files and those in /run do not outlast a boot, and the system's programs are not the agent's.
# The rest is read for facts, for the hook of a trial or by its resources, and may be missing.
NO_ROW='^/(proc|sys|dev|run|usr|lib|srv|case)(/|$)|ccm-undo|^/etc/(os-release|group|inittab|nsswitch.conf)$|/journal/|/source/[^/]*/|/\.[^/]*$'
while read -r path; do
    real=b1${path/#$STATE//state}
    [ -d "$real" ] || [[ $path =~ $NO_ROW ]] || grep -qxF "${path/b1/NAME}" covered || echo "$path"
done < <(grep -v 'O_WRONLY\|O_DIRECTORY' b1/calls | sed -n 's/.* = [0-9]*<\(.*\)>$/\1/p' | sort -u | tee read) >unknown
grep -qx $CONF/identity read || fail "strace has not seen the agent"
[ ! -s unknown ] || fail "the agent reads files without a row: $(<unknown)"
