# A role that writes its values to /srv/out, and two files of shared data.
mkdir -p data role
manifest role/manifest.yaml <<'END'
- file: [/srv/out: {ensure: present, content: "{{ Data.relay }} {{ join(Data.nets, ',') }} {{ Data.smtp.port }} {{ Data.smtp.tls }} {{ Data.size }}"}]
END
cat >>role/manifest.yaml <<'END'
data:
  relay: none
  nets: [default]
  smtp: {port: 25, tls: false}
  # @validate value < 100
  size: 1
END
echo 'data: {domain: example.org, nets: [a, b], smtp: {port: 587}}' >data/all.yaml
echo 'data: {relay: "mail.{{ Data.domain }}"}' >data/group.yaml
# site [DATA [APPLY]]: m.yaml lists both files, has this data, and applies the role with these properties.
site() {
    manifest <<<"- apply: [role: {${2-}}]"
    printf '  shared_data: [data/all.yaml, data/group.yaml]\ndata: {%s}\n' "${1-}" >>m.yaml
}
