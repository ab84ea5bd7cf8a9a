# undo.yaml is saved on Windows, has a mistake, is for root only, or belongs to another user.
# Right: the first works, the second is an error with its line, other users can still run ccm, and the last is refused.
mkdir -p /etc/choria/ccm
manifest <<<'- file: [{/tmp/a: {ensure: present, content: x}}]'
printf '\357\273\277# routers\r\nalways: true\r\nmax_size: 512K\r\n' >/etc/choria/ccm/undo.yaml
applies && ccm undo || fail "the run has no journal"
for line in 'max_runs: 0' 'max_size: much' 'allways: true' 'always: 1'; do
    printf '# first\n%s\n' "$line" >/etc/choria/ccm/undo.yaml
    ccm apply m.yaml >out.txt 2>&1
    [ $? = 1 ] && grep -q 'undo.yaml:2:' out.txt || fail "$line: $(head -1 out.txt)"
done
chmod 600 /etc/choria/ccm/undo.yaml && useradd -M olaf
HOME=/tmp setpriv --reuid olaf --regid olaf --clear-groups ccm apply m.yaml >out.txt 2>&1 || fail "as a user: $(cat out.txt)"
chown olaf /etc/choria/ccm/undo.yaml; refuses 1 'it belongs to user' m.yaml
