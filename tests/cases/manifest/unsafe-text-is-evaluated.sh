# A value has Ansible's tag !unsafe, so that its braces stay as they are.
# Right: ccm writes the text as it is.
. "$LIB/first-change.sh"
site <<<'- file: [/srv/format: {content: !unsafe "{{ 7*7 }} {{ .Name }}"}]'
applies; has_text /srv/format '{{ 7*7 }} {{ .Name }}'
