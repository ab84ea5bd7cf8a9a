# Each way to write sudo's files gets a line that visudo rejects.
# Right: the resource fails, and the user still runs a command with sudo. An alias from another file is no error.
need sudo visudo setpriv
useradd -m deploy; echo "127.0.0.1 $HOSTNAME" >>/etc/hosts; echo '@include sudoers.local' >>/etc/sudoers
rule='deploy ALL=(ALL) NOPASSWD: ALL' own=/etc/sudoers.d/deploy
site() { printf -- '- %s\n' "$@" | manifest; }
sudo_works() { [ "$(setpriv --reuid deploy --regid deploy --init-groups sudo -n id -u 2>&1)" = 0 ] || fail "sudo fails after $(cat m.yaml)"; }
is_refused() { site "$1"; refuses 4 'visudo rejects line'; sudo_works; }
site "file: [defaults: {mode: '0440'}, $own: {content: \"$rule\\n\"}, /etc/sudoers.local: {content: \"Cmnd_Alias ID=/usr/bin/id\\n\"}]"; applies; sudo_works
is_refused "file: [$own: {content: '${rule/SS/S}'}]"
is_refused "file: [$own: {content: deploy}]"
is_refused "file: [$own: {content: \"deploy ALL=/bin/ls, \\\\\\n$rule\\n\"}]"
is_refused "line: [/etc/sudoers: {line: Defaults secure_pth=/bin}]"
is_refused "file: [/etc/sudoers.local: {into: block, content: 'deploy ALL=id'}]"
mkdir rules; echo 'deploy ALL=id' >rules/deploy
is_refused "file: [/etc/sudoers.d: {ensure: directory, source: rules, recurse: true}]"
echo 'deploy ALL=(ALL) NOPASSWD: ID' >rules/deploy; applies; sudo_works

# An image is judged only by its own visudo.
mkdir -p image/etc/sudoers.d; cp /etc/{passwd,group} image/etc; echo 'deploy ALL=id' >rules/deploy
applies --root image m.yaml; rm image$own
install -D /usr/sbin/visudo image/usr/sbin/visudo; "$LIB/copy-libraries.sh" /usr/sbin/visudo image
refuses 4 'visudo rejects line' --root image m.yaml
echo 'for another processor' >image/usr/sbin/visudo; applies --root image m.yaml; cmp rules/deploy image$own || fail "not copied"

# A file that is mounted in a read-only directory can only be overwritten.
cp -p $own mounted; mount --bind -o ro /etc/sudoers.d /etc/sudoers.d; mount --bind mounted $own
site "file: [$own: {content: \"$rule\\n\"}]"; applies; has_text $own "$rule"
