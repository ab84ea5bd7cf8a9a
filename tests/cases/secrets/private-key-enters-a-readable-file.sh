# A private key of the machine goes into files that exist already, and that everybody can read.
# Right: each resource fails and writes nothing, until the path gets a `mode`. That holds for a private file of the site too.
. "$LIB/secret-data.sh"
mkdir -p /srv/site/hosts/one; cd /srv/site/hosts/one || fail 'no folder'
(umask 077; echo correct-horse >/etc/tunnel.key; echo welcome >../../motd)
touch /etc/tunnel.{conf,ini,env,pem}
echo '{ccm: {resources: [line: [/etc/tunnel.env: {line: "KEY={{ Data.key }}"}]]}}' >role.yaml
manifest <<'END'
- file:
    - /etc/tunnel.conf: {content: "PrivateKey = {{ trim(file('/etc/tunnel.key')) }}\n"}
    - /etc/tunnel.ini: {into: ini, values: {key: "{{ trim(file('/etc/tunnel.key')) }}"}}
    - /etc/tunnel.pem: {source: /etc/tunnel.key}
    - /etc/motd: {source: ../../motd}
- apply: [role.yaml: {data: {key: "{{ trim(file('/etc/tunnel.key')) }}"}}]
END
echo '  fail_on_error: false' >>m.yaml; echo old >/etc/motd
ends 4 ccm apply "$PWD/m.yaml"
for ending in conf ini env pem; do
    grep -q "everybody can read /etc/tunnel.$ending" out.txt || fail "not refused: $ending: $(cat out.txt)"
    [ ! -s /etc/tunnel.$ending ] || fail "tunnel.$ending was written"
done
has_text /etc/motd old
chmod 600 /etc/tunnel.{conf,ini,env,pem}; chmod a+r ../../motd
applies m.yaml; has_text /etc/motd welcome
for ending in conf ini env pem; do is_private /etc/tunnel.$ending; done
