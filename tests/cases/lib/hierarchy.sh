# A manifest that shows which level of its hierarchy was chosen.

# levels LEVEL...: m.yaml writes the name of the chosen override to ./chosen. `common` is the last level.
levels() {
    { printf '%s\n' 'hierarchy:' '  order:'; printf '    - >-\n      %s\n' "$@" common; } >m.yaml
    cat >>m.yaml <<'END'
overrides: {common: {chosen: common}, "site:lab": {chosen: lab}, "site:none": {chosen: none}}
ccm:
  resources:
    - file: [/case/chosen: {ensure: present, content: "{{ Data.chosen }}"}]
END
}
