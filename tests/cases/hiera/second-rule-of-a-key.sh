# A key has two `@validate` comments. The port breaks only the first one.
# Right: both rules are checked, so the run stops, and `ccm check` fails.
. "$LIB/slips.sh"
manifest <<<'- file: [/srv/port: {ensure: present, content: "port {{ Data.port }}"}]'
cat >>m.yaml <<'END'
data:
  # @validate value > 1023
  # @validate value < 65536
  port: 22
END
stop 'value > 1023'
sed -i '/1023/d' m.yaml; silent
printf 'overrides:\n  default:\n    # @validate value > 1023\n    port: 23\n' >>m.yaml; mistake 'only on keys of data'
sed -i '/1023/s/#/##/' m.yaml; silent
