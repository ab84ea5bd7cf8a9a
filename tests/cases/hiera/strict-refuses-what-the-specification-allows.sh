# A level reads a fact that this machine lacks, and so does a value. The manifest has `strict: true`.
# Right: as in the specification, the level is skipped and the lookup gives empty text.
cat >m.yaml <<'END'
hierarchy: {order: ["env:{{ lookup('facts.env') }}", "os:{{ lookup('facts.host.info.os') }}"]}
data: {level: common, suffix: "-{{ lookup('facts.rack') }}"}
overrides: {"env:prod": {level: prod}, "os:linux": {level: linux}}
ccm: {strict: true, resources: [file: [/srv/level: {content: "{{ Data.level }}{{ Data.suffix }}"}]]}
END
applies; has_text /srv/level linux-
