# A `line` sets a keyword of sshd that an earlier line or an included file has set too.
# Right: each run names the earlier line exactly if `sshd -T` shows that it wins. A real run then fails.
# Tier: slow
. "$LIB/slips.sh"
need sshd ssh-keygen
mkdir -p /run/sshd; ssh-keygen -A >/dev/null
main=/etc/ssh/sshd_config
# given LINE...: the lines of the main file, without drop-ins.
given() { rm -rf $main.d; mkdir $main.d; printf '%s\n' "$@" >$main; }
site() { printf -- '- %s\n' "$@" | manifest; echo '  strict: true' >>m.yaml; }
set_line() { echo "line: [${2:-$main}: {create: true, line: '$1'${3:+, $3}}]"; }
uses() { sshd -T -C user=git,host=a,addr=127.0.0.1 | grep -qix "$1" || fail "sshd lacks '$1' with: $(cat $main)"; }
# loses PLACE SETTING: the dry run and two runs name that place, and sshd uses that setting.
loses() { names "$1" --noop; names "$1"; uses "$2"; names "$1"; }
# wins SETTING: these runs are silent, and sshd uses that setting.
wins() { for flag in --noop --diff --diff; do applies $flag m.yaml; lacks level=WARN; done; uses "$1"; }
names() {
    if [ $# = 2 ]; then applies --noop m.yaml; else ends 4 ccm apply m.yaml; fi
    grep -qF "from $1:" out.txt || fail "'$1' is not named: $(head -n 3 out.txt)"
}
no='PasswordAuthentication no' yes='PasswordAuthentication yes'

site "$(set_line "$no")"
for old in "$yes" 'passwordauthentication=yes' $'\tPASSWORDAUTHENTICATION = "yes" # old' "$yes"$'\r'; do
    given 'UsePAM yes' "$old" 'Match User other' '  X11Forwarding no'; loses $main:2 "${yes,,}"
done
given 'passwordauthentication = "No" # set by hand' "$yes"; wins "${no,,}"
given "#$yes" 'Match User other' "  $yes"; wins "${no,,}"
given "$yes"; site "$(set_line "$no" $main 'position: start')"; wins "${no,,}"
site "$(set_line "$no" $main 'pattern: ^PasswordAuthentication')"
given "$yes"; wins "${no,,}"
given "${yes,,}"; loses $main:1 "${yes,,}"

# Included files.
given "Include $main.d/*.conf" "$yes"; echo "$yes" >$main.d/50-cloud.conf; loses $main.d/50-cloud.conf:1 "${yes,,}"
given "$yes" 'Include sshd_config.d/*.conf'; echo "$yes" >$main.d/50-cloud.conf; wins "${no,,}"
given "Include $main.d/*.conf"; echo "$yes" >$main.d/old.conf.bak; printf 'Match User other\n%s\n' "$yes" >$main.d/other.conf; wins "${no,,}"
given 'Include sshd_config.d/*.conf' "$yes"; echo "$yes" >$main.d/50-cloud.conf
site "$(set_line "$no" $main.d/90-own.conf)"; loses $main.d/50-cloud.conf:1 "${yes,,}"
site "$(set_line "$no" $main.d/10-own.conf)"; wins "${no,,}"
given "$yes" 'Include sshd_config.d/*.conf'; loses $main:1 "${yes,,}"

# Each Match block has its own first value.
site "$(set_line "  $no")"
given "$yes" 'Match User git' '  X11Forwarding no'; wins "${no,,}"
given 'Match User git' "  $yes"; loses $main:2 "${yes,,}"
given "$yes"; site "$(set_line 'Match User git')" "$(set_line "  $no")"; wins "${no,,}"

# Old names, and keywords whose later lines count.
given 'KbdInteractiveAuthentication no'; site "$(set_line 'ChallengeResponseAuthentication yes')"; loses $main:1 'kbdinteractiveauthentication no'
given 'PermitRootLogin without-password'; site "$(set_line 'PermitRootLogin prohibit-password')"; wins 'permitrootlogin .*-password'
given 'Subsystem sftp internal-sftp'; site "$(set_line 'Subsystem backup /bin/true')"; wins 'subsystem backup /bin/true *'
given 'denygroups one'; site "$(set_line 'DenyGroups two')"; wins 'denygroups two'

# Another resource removes the older line.
removal="line: [$main: {ensure: absent, each: [$yes], line: '{{ Item }}'}]"; manifest role.yaml <<<"- $removal"
given "$yes"; site "$(set_line "$no")" "$removal"; wins "${no,,}"
given "$yes"; site "$removal" "$(set_line "$no")"; wins "${no,,}"
given "$yes"; site "$(set_line "$no")" 'apply: [role.yaml: {}]'; wins "${no,,}"
given "$yes" "${yes,,}"; site "$(set_line "$no")" "$removal"; names $main:1; uses "${yes,,}"
given "Include $main.d/*.conf"; echo "$yes" >$main.d/50-cloud.conf
site "$(set_line "$no")" "file: [$main.d/50-cloud.conf: {ensure: absent}]"; wins "${no,,}"
