# A manifest gets its data from facts of every source, the environment, shared files and --hiera.
# Right: with the same flags, --explain prints exactly the values that the run has in `Data`.
# Tier: slow
need jq
umask 022
mkdir -p /etc/choria/ccm/facts.d
echo 'site: {rack: r1, name: none, dns: [a]}' >/etc/choria/ccm/facts.yaml
echo 'site: {room: cellar}' >/etc/choria/ccm/facts.d/room.yaml
printf 'site: {name: berlin, dns: [b]}\nhost: {role: web}\n' >facts.yaml
echo '{"site": {"rack": null, "floor": 2}}' >facts.json
echo 'FROM_FILE=file' >.env
cat >all.yaml <<'END'
data: {smtp: {port: 25, hosts: [one]}, domain: all.org, only_shared: [x], emptied: [x], rack: "{{ lookup('facts.site.rack', 'none') }}"}
END
cat >group.yaml <<'END'
hierarchy: {order: ["site:{{ Facts.site.name }}"], merge: deep}
data: {relay: "mail.{{ Data.domain }}", smtp: {hosts: [two]}}
overrides: {"site:berlin": {smtp: {port: 587}}}
END
cat >more.yaml <<'END'
data: {ports: [8080], smtp: {hosts: [three]}, only_shared: [y], web: null, room: "{{ Facts.site.room }}"}
END
echo '{"data": {"ports": [], "web": {"tls": true}, "domain": "last.org"}}' >last.json
cat >m.yaml <<'END'
hierarchy: {order: ["role:{{ lookup('facts.host.role', 'none') }}", "site:{{ Facts.site.name }}"], merge: deep}
data:
  site: "{{ Facts.site }}"
  os: "{{ lookup('facts.host.info.os', 'none') }}"
  variables: ["{{ Environ.FROM_FILE }}", "{{ lookup('environ.FROM_SHELL', 'none') }}"]
  domain: own.org
  ports: [80]
  emptied: []
  web: {root: /srv}
overrides:
  role:web: {ports: [443]}
  site:berlin: {web: {language: de}}
ccm:
  allow_warnings: [earlier-value]
  shared_data: [all.yaml, group.yaml]
  resources:
    - file: [/srv/data.json: {ensure: present, content: "{{ toJSON(Data) }}"}]
END
same() {
    applies m.yaml "$@"
    jq -r 'tostream | select(length == 2) | "\(.[0] | join(".")) = \(.[1] | tojson)"' /srv/data.json | sort >run.txt
    ccm hiera parse --explain m.yaml "$@" >explained.txt 2>out.txt || fail "--explain $*: $(cat out.txt)"
    sed 's/  .*//' explained.txt | sort | diff run.txt - || fail "other data with: $*"
    cksum <run.txt >>seen.txt
}
same
same --facts facts.yaml
same --facts facts.json
same --fact site.name=berlin --fact host.role=web
same --facts facts.yaml --fact site.name=paris
same --hiera more.yaml
same --hiera more.yaml --hiera last.json --facts facts.yaml
CCM_HIERA_DATA=last.json same
FROM_SHELL=shell same
[ "$(sort -u seen.txt | wc -l)" = 9 ] || fail "an input has not changed the data"
grep -qx 'site.room = "cellar"' run.txt || fail "facts.d was not read"
# A run has neither -E nor facts after the document.
echo 'data: {all: "{{ Facts.COLOUR }} {{ Facts.site.name }} {{ Facts.site.rack }}"}' >d.yaml
COLOUR=red ends 0 ccm hiera parse --explain -E d.yaml site.name=paris --facts facts.yaml
has_text out.txt 'all = "red paris r1"  d.yaml:1  data'
