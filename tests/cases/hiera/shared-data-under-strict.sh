# Right uses of shared_data under `strict`, close to the faults of this folder.
# Right: a host's child wins over inherited files, lists grow in steps, a built value may be replaced, and a manifest serves as a file.
cat >all.yaml <<<'data: {domain: a.example, port: 22, nets: [a]}'
cat >one.yaml <<<"data: {relay: 'mail.{{ Data.domain }}', nets: '{{ concat(Data.nets, [\"b\"]) }}', zone: '{{ Data.site ?? \"main\" }}'}"
cat >two.yaml <<<"data: {domain: b.example, relay: smtp.b.example, nets: '{{ concat(Data.nets, [\"c\"]) }}'}"
cat >other.yaml <<<$'data: {unit: ssh}\nccm: {resources: [file: [/srv/other: {ensure: directory}]]}'
cat >host.yaml <<'END'
data: {port: 2222}
ccm:
  shared_data: [all.yaml, one.yaml, two.yaml, other.yaml]
  resources: [file: [/srv/a: {ensure: present, content: "{{ Data.port }} {{ Data.relay }} {{ join(Data.nets, '') }} {{ Data.zone }} {{ Data.unit }}"}]]
END
cat >m.yaml <<<'ccm: {strict: true, shared_data: [all.yaml], resources: [apply: [host.yaml: {}]]}'
applies; has_text /srv/a '2222 smtp.b.example abc main ssh'; stable host.yaml
rm two.yaml; ends 1 ccm check m.yaml
