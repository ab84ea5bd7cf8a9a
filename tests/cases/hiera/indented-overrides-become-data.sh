# The word `overrides` is indented like the data above it, so every machine gets the defaults.
# Right: the run stops, and `ccm check` fails.
. "$LIB/slips.sh"
manifest <<<'- file: [/srv/listen: {ensure: present, content: "{{ Data.listen }}"}]'
cat >>m.yaml <<'END'
hierarchy:
  order: ["stage:{{ Facts.stage }}"]
data:
  listen: 0.0.0.0
  overrides:
    stage:prod: {listen: 127.0.0.1}
END
stop overrides --fact stage=prod m.yaml
echo 'overrides: {}' >>m.yaml; silent --fact stage=prod m.yaml
