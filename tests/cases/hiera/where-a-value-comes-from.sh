# A manifest has a hierarchy and encrypted secrets, and gets further data. `ccm hiera parse` runs here and with --host.
# Right: it gives the data of `ccm apply`. --explain names the file, line and level of each value, and shows no private value.
# Tier: slow
. "$LIB/ssh.sh"
need age
target gate 2201; installed
mkdir site
cat >site/manifest.yaml <<'END'
hierarchy: {order: ["host:{{ Facts.host.info.hostname }}"], merge: deep}
data:
  web: {port: 80, root: /srv}
  dns:
    - a
  none: []
  filled: {}
  made: "{{ ['x', Environ.TOKEN] }}"
  # @require
  key:
overrides:
  host:gate:
    web: {port: 443}
    dns: [b]
ccm:
  secrets: [secret.age]
  resources:
    - file: [/srv/data: {ensure: present, content: "{{ toJSON(Data) }}"}]
END
age -R ~/.ssh/id_ed25519.pub >site/secret.age <<<$'data:\n  key: hunter2\n  pin: 12\n  user: replaced'
# The level replaces `dns` and `web` of this file only.
cat >more.json <<'END'
{"data": {"dns": ["lost"], "web": {"root": "lost"}, "user": "ann"},
 "overrides": {"default": {"dns": ["c"], "web": {}, "filled": {"a": null}}}}
END
echo 'size: 5' >plain.yaml
echo TOKEN=canary >.env; chmod 600 .env
cat >right.txt <<'END'
dns.0 = "a"  site/manifest.yaml:5  data
dns.1 = "b"  site/manifest.yaml:14  host:gate
dns.2 = "c"  more.json:2  default
filled.a = null  more.json:2  default
key = REDACTED  site/secret.age:2  data
made.0 = REDACTED  site/manifest.yaml:8  data
made.1 = REDACTED  site/manifest.yaml:8  data
none = []  site/manifest.yaml:6  data
pin = REDACTED  site/secret.age:3  data
size = 5  plain.yaml:1  --data-file
user = "ann"  more.json:1  data
web.port = 443  site/manifest.yaml:13  host:gate
web.root = "/srv"  site/manifest.yaml:3  data
x = "1"  command line  --data
END
applies site --host gate --hiera more.json
for machine in --host=gate host.info.hostname=gate; do
    ends 0 ccm hiera parse site $machine --hiera more.json --data-file plain.yaml -D x=1 --explain
    diff right.txt out.txt || fail "wrong origins with $machine"
    ends 0 ccm hiera parse site $machine --hiera - <more.json
    [ "$(tr -d ' \n' <out.txt)" = "$(on gate cat /srv/data | tr -d ' \n')" ] || fail "not the data of apply: $(cat out.txt)"
    CCM_HIERA_DATA=more.json ends 0 ccm hiera parse site $machine --explain --query dns
    grep ^dns right.txt | diff - out.txt || fail "wrong lines for --query"
    ends 1 ccm hiera parse site $machine --debug --hiera - <<<$'data:\n  # @validate int(value) > 1\n  key: hunter3'
    exits 1 grep hunter out.txt || fail "an error shows a private value"
done
HIERA_INPUT=site ends 0 ccm hiera parse --host gate --query web.port; says 443
CCM_HIERA_DATA=more.json ends 0 ccm hiera parse site --query user; says replaced
ends 1 ccm hiera parse site --explain --query we; says 'no value at we'
ends 1 ccm hiera parse site --explain --yaml
rm site/secret.age; ends 1 ccm hiera parse site; says secret.age
