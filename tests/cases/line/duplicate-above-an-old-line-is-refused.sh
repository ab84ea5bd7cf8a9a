# A new first line repeats what a lower line has: an address of dnsmasq, or an alias of sudo. The program names the lower line.
# Right: the resource fails, and the file stays valid.
. "$LIB/leases.sh"
need visudo
# sudo-rs names no line for a duplicate. Beside it, the original visudo has another name.
[ ! -e /usr/sbin/visudo.ws ] || ln -sf visudo.ws /usr/sbin/visudo
lease 01 12 | manifest
refuses 4 duplicate; ends 0 dnsmasq --test -C $LEASES
install -m 440 /dev/stdin /etc/sudoers.d/ops <<<'User_Alias OPS = root'
manifest <<<'- file: [/etc/sudoers.d/ops: {mode: "0440", content: "User_Alias OPS = bin\nUser_Alias OPS = root\n"}]'
refuses 4 'visudo rejects line 2'; has_text /etc/sudoers.d/ops 'User_Alias OPS = root'
