# Readable files are not OpenWrt's: they have `option` lines elsewhere, or another format in /etc/config.
# Right: their diffs show the new values.
printf '%s\n' 'option domain-search old.example;' | install -D -m 644 /dev/stdin /srv/config/dhcpd.conf
printf '%s\n' "greeting: it's old" | install -D -m 644 /dev/stdin /etc/config/app.yaml
manifest <<'END'
- file:
    - /srv/config/dhcpd.conf: {ensure: present, content: "option domain-search new.example;\n"}
    - /etc/config/app.yaml: {ensure: present, content: "greeting: it's new\n"}
END
applies --noop --diff m.yaml
grep -q '^+option domain-search new.example' out.txt && grep -q "^+greeting: it's new" out.txt || fail "a value is hidden"

for pair in '/opt/app/etc/config/haproxy.cfg option httplog' '/opt/app/etc/config/a.yaml list of users' '/etc/config/app.ini ; list of ports' '/etc/config/app.hcl config {'; do
    manifest <<<"- file: [${pair%% *}: {ensure: present, parents: true, content: \"${pair#* }\\nport 80\"}]"
    refuses 0 '+port 80' --noop --diff m.yaml
done
