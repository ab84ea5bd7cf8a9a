# The second key of a list is indented too far, so YAML makes it the comment of the first.
# Right: the joined text is not written.
. "$LIB/printed-data.sh"
prints '{{ join(Data.logins, ",") }}'; printf '%s\n' data: '  logins:' '    - ssh-ed25519 AAAA ann' '      - ssh-ed25519 BBBB bob' >>m.yaml
prints_nothing yaml-text
