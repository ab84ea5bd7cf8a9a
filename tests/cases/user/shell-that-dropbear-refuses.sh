# The only account with a key gets a shell that /etc/shells lacks, on a machine with Dropbear.
# Right: the resource fails, unless a later one lists that shell.
need dropbear ssh-keygen
rm -f /usr/sbin/sshd; mkdir -p /etc/dropbear; echo /bin/sh >/etc/shells; find /home -mindepth 1 -delete
usermod -p '*' -s /bin/sh root; echo 'DROPBEAR_EXTRA_ARGS=-s' >/etc/default/dropbear
rm -rf ~/.ssh; mkdir -m 700 ~/.ssh; ssh-keygen -q -t ed25519 -N '' -f key; cp key.pub ~/.ssh/authorized_keys
shell='- user: [root: {shell: /bin/bash}]'
manifest <<<"$shell"; refuses 4 'is not in /etc/shells'; quietly grep '^root:.*:/bin/sh$' /etc/passwd
printf '%s\n' "$shell" '- line: [/etc/shells: {line: /bin/bash}]' | manifest
applies; quietly grep '^root:.*:/bin/bash$' /etc/passwd
