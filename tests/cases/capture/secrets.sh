# The captured files have passwords and keys, mostly readable by all, as tutorials leave them.
# Right: the secrets go to a private file that git ignores and no bundle carries, the output names their files, and the bytes come back.
. "$LIB/capture.sh"
card old; card new
put old/etc/app/hostapd.conf 644 ssid=Shed 'wpa_passphrase=hush${one}' wpa_key_mgmt=WPA-PSK
put old/etc/app/backup 755 '#!/bin/sh' 'export RSYNC_PASSWORD="hush two"' 'rsync -a /srv "${1:-daily}"'
put old/etc/app/sensor.service 644 '[Service]' Environment=MQTT_PASSWORD=hush3
put old/etc/app/tls.pem 644 '-----BEGIN PRIVATE KEY-----' hush4 '-----END PRIVATE KEY-----'
put old/etc/app/login 640 'ann hush5'
put old/etc/app/closed/peer 644 hush6; chmod 700 old/etc/app/closed
put old/etc/app/secrets.yaml 644 '# none yet'
install -m 600 /dev/null old/etc/app/lock
captures --root old /etc/app
[ "$(stat -c %a site site/secrets.yaml | xargs)" = '700 600' ] || fail "other users can read the site"
for name in hostapd.conf backup sensor.service tls.pem login closed/peer; do
    grep secret said.txt | grep -qF /etc/app/$name || fail "the output does not name $name"
done
through_git
exits 1 grep -r hush clone said.txt || fail "a secret is in git or in the output"
grep -rq ssid=Shed clone/files && grep -rq WPA-PSK clone/files || fail "the other settings are not in git"
[ -e clone/files/etc/app/secrets.yaml ] || fail "git ignores a captured file"
ends 0 ccm bundle keygen -s key -p key.pub; ends 1 ccm bundle create site --key key -o site.ccm
grep -q "encrypt it to secrets.age" out.txt || fail "the error does not say what to do: $(cat out.txt)"
stable --root old site
applies --root new site
same old/etc/app new/etc/app
