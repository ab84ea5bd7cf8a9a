# An expression has lost a brace, or an item is indented too far.
# Right: neither text is written.
. "$LIB/printed-data.sh"
prints '{ lookup("data.port") }}'; add_data '{port: 80}'
prints_nothing unevaluated-text
prints '{{ join(Data.admins, ",") }}'; printf 'data:\n  admins:\n    - root\n      - ops\n' >>m.yaml
prints_nothing yaml-text
