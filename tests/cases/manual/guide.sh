# The user follows docs/guide.md from its first step to its last, on a machine without chrony. db1 has a real sshd, and chrony is Debian's.
# Right: each command prints what the page shows, chronyd follows the server of the page's file, and the undo restores /etc/welcome.
# Tier: slow
. "$LIB/recipes.sh"
. "$LIB/transcript.sh"
. "$LIB/apt.sh"
. "$LIB/ssh.sh"
need chronyd chronyc setpriv
# The clock belongs to the whole kernel. So chronyd gets -x, and cannot get the capability either.
echo 'DAEMON_OPTS="-x"' >/etc/default/chrony
without_clock() { setpriv --bounding-set -sys_time "$@"; }
ccm() { without_clock ccm "$@"; }

# The pool of the page is a server on loopback.
echo '127.0.0.2 pool.ntp.org' >>/etc/hosts
cp "$(command -v chronyd)" pool-server
without_clock ./pool-server -x -u root 'bindaddress 127.0.0.2' 'allow 127.0.0.0/8' 'local stratum 3' 'cmdport 0' 'bindcmdaddress /' 'pidfile /run/pool.pid'
# The installed chrony is packed again, into the only source of apt, and purged.
mkdir -p chrony/DEBIAN
for path in $(dpkg -L chrony); do
    if [ -d "$path" ]; then mkdir -p "chrony$path"; elif [ -f "$path" ]; then cp -p "$path" "chrony$path"; fi
done
for part in conffiles preinst postinst prerm postrm; do cp "/var/lib/dpkg/info/chrony.$part" "chrony/DEBIAN/$part"; done
deb main chrony "$(dpkg-query -W -f '${Version}' chrony)"; publish main
DEBIAN_FRONTEND=noninteractive quietly dpkg --purge chrony
rm -rf /etc/apt/sources.list.d/* /var/lib/apt/lists/*; echo 'deb [trusted=yes] copy:/srv/main ./' >/etc/apt/sources.list
# The machine has SysV init, whose scripts start the real daemons.
install /dev/null /etc/init.d/rcS; mkfifo /run/initctl; rm -f /usr/sbin/policy-rc.d
hostname web1
SETUP='cp -a /etc /run/etc; mount --bind /run/etc /etc' target db1 2201

# step NUMBER: puts the text of that step into page.txt, its transcripts into written.txt, and writes its files.
step() {
    section guide "$(sed -n "s/^## \($1\. \)/\1/p" "$PAGES/guide.md")" >page.txt
    [ -s page.txt ] || fail "the guide has no step $1"
    awk '/^```/ { file = NF == 2 && $2 ~ /\./ ? $2 : ""; next } file { print >file }' page.txt
    block console <page.txt >written.txt
    last=$1
}
# prints_as_shown: on a terminal, the commands of the step print what the page shows.
prints_as_shown() {
    local command
    while read -r command; do
        echo "\$ $command"
        script -qec "$command" /dev/null </dev/null || fail "'$command' exits $?"
    done < <(sed -n 's/^\$ //p' written.txt) >out.txt
    [ "$(timeless <written.txt)" = "$(timeless <out.txt)" ] || fail "step $last prints: $(cat out.txt)"
}
timeless() { tr -d '\r' | sed -E 's/^((Done|Dry run): .*) in .*/\1/'; }
terminals; export NO_COLOR=1 TERM=dumb
mkdir work; cd work || exit

step 1; prints_as_shown
step 2; prints_as_shown
has_text /etc/welcome 'web1: ask ops@example.org'

step 3; to_db1=$(sed -n 's/^\$ //p' written.txt)
ends 0 eval "$to_db1"
has_text <(on db1 cat /etc/welcome) 'db1: ask ops@example.org'

step 4; prints_as_shown
ends 0 eval "$to_db1"
has_text <(on db1 cat /etc/welcome) 'db1: ask databases@example.org'

step 5; apply=$(quoted 'ccm apply')
block 'yaml not run' <page.txt >resources.yaml
sed -i "$(($(grep -n '^hierarchy:' site.yaml | cut -d: -f1) - 1))r resources.yaml" site.yaml
[ ! -e /usr/sbin/chronyd ] || fail "setup: chrony is installed"
ends 0 eval "$apply"
follows() { chronyc -c tracking | grep -q ',127.0.0.2,4,'; }
within 30 follows || fail "chronyd does not follow the pool: $(chronyc -n sources)"
stable site.yaml
first=$(cat /run/chrony/chronyd.pid); echo '# changed' >>chrony.conf
ends 0 eval "$apply"
[ "$(cat /run/chrony/chronyd.pid)" != "$first" ] || fail "a changed file does not restart chronyd"

# In a copy, the package has a name that no source knows, and two files follow it. One of them requires it.
step 6
sed "s/^    - package: \[chrony\]/&\n    - file: [\/srv\/next: {content: a}, \/srv\/needs: {content: a, $(quoted require:)}]/
    s/\[chrony\]/[chronyy]/; s/package#chrony/&y/" site.yaml >failing.yaml
refuses 4 package#chronyy failing.yaml
[ -e /srv/next ] && [ ! -e /srv/needs ] || fail "after the failure, /srv has: $(ls /srv)"
rm /srv/next; sed -i "s/^ccm:/&\n  $(quoted fail_on_error:)/" failing.yaml
refuses 4 package#chronyy failing.yaml
[ ! -e /srv/next ] || fail "fail_on_error does not stop the run"

step 7; mapfile -t commands < <(block sh <page.txt)
ends 0 eval "${commands[0]}"; has_text /etc/welcome 'web1: ask berlin@example.org'
ends 0 eval "${commands[1]}"; has_text /etc/welcome 'web1: ask ops@example.org'

step 8
ends 0 eval "$(quoted 'ccm capture -o')"
rm /etc/welcome; applies first; has_text /etc/welcome 'web1: ask ops@example.org'; stable first
cp -r "/checkout/$(quoted examples/)" repository
ends 0 env -C repository ccm mesh check
[ "$(grep -c '^## ' "$PAGES/guide.md")" = "$last" ] || fail "the guide has a step that this case does not follow"
