# One level lacks its fact, one has Puppet's placeholder, and one has no override yet. A value looks up a missing fact.
# Right: the levels are skipped, and the lookup gives empty text, as in the specification.
. "$LIB/first-change.sh"
site "$(cat <<'END'
hierarchy:
  order:
    - "env:{{ lookup('facts.env') }}"
    - "stage:%{stage}"
    - "host:{{ lookup('facts.host.info.hostname') }}"
    - "os:{{ lookup('facts.host.info.os') }}"
data: {level: common, suffix: "-{{ lookup('facts.rack') }}"}
overrides: {"env:prod": {level: prod}, "stage:test": {level: test}, "os:linux": {level: linux}}
END
)" <<<'- file: [/srv/level: {content: "{{ Data.level }}{{ Data.suffix }}"}]'
applies; has_text /srv/level linux-
applies m.yaml --fact env=prod; has_text /srv/level prod-
