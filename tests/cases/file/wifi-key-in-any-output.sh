# Several types write or remove a readable file of /etc/config, also through symlinks and with typing errors.
# Right: no diff, event or error shows a key.
mkdir -p {/srv,}/etc/config /srv/store tree
wireless() { printf "config wifi-iface 'home'\n\toption ssid '%s'\n\t%s key 'hush-%s'\n\toption network '%s'\n" "$@"; }
wireless Shed option old lan | tee /etc/config/wireless >/srv/store/linked
ln -s /srv/store/linked /etc/config/linked; ln -s /etc/config /srv/settings
wireless Barn option new lan >tree/wireless
wireless "Ann's" option new lan >open; wireless "Ann's" option new "Bob's" >joined; wireless Barn optoin new lan >mistyped
# hides CODE TEXT RESOURCE [FLAG]
hides() {
    manifest <<<"- $3"
    refuses "$1" "$2" m.yaml --diff --debug --format json "${4:---noop}"
    ! grep hush out.txt || fail "$3 shows the key"
}
for path in /etc/config/{wireless,linked,new} /srv/store/linked /srv/settings/wireless /srv/etc/config/wireless.bak; do
    hides 0 'key REDACTED (new)' "file: {name: $path, ensure: present, source: tree/wireless}"
done
hides 0 Barn 'file: {name: /etc/config, ensure: directory, source: tree, recurse: true}'
hides 0 Barn 'scaffold: {name: /etc/config, ensure: present, source: tree}'
hides 0 Shed 'line: {name: /etc/config/wireless, ensure: absent, pattern: ssid}'
hides 0 Shed 'file: {name: /etc/config/wireless, ensure: absent}'
file="file: {name: /etc/config/wireless, $FILE"
hides 0 'key REDACTED (new)' "$file, content: option key hush-new}"
hides 0 'key REDACTED (new)' "$file, into: block, content: option key hush-new}"
hides 0 'a quote is not closed' "$file, source: open}"
for source in joined mistyped; do hides 0 REDACTED "$file, source: $source}"; done
for mark in ' #' ';'; do hides 0 'mode ap' "$file, content: 'option mode ap$mark option key hush-new'}"; done
hides 0 'mode ap' "$file, content: 'option mode ap # old PSK hush-old'}"
hides 1 colour "$file, colour: red, content: option key hush-new}"
hides 4 Barn "$file, source: tree/wireless, validate: \"sh -c 'cat % && false'\"}" --no-sync
printf '//a/b /b cifs pass=hush-old' >/etc/fstab
hides 0 'only secrets differ' "file: {name: /etc/fstab, $FILE, content: //a/b /b cifs pass=hush-new}"
