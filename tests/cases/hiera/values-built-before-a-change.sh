# Under `strict`, shared values are built from keys that change later, and shared files have the key `ccm`.
# Right: guests do not become trusted, the result of `verbose` is the same either way, and no secret is lost.
cat >all.yaml <<<'data: {networks: [office], stage: test}'
cat >trust.yaml <<<"data: {trusted: '{{ Data.networks }}', verbose: '{{ Data.stage != \"production\" }}'}"
cat >guests.yaml <<<$'data: {networks: \'{{ concat(Data.networks, ["guests"]) }}\'}\nccm: {secrets: [private.yaml]}'
cat >nas.yaml <<<$'data: {share: /data}\nccm: {shared_data: [unused.yaml], resources: [file: [/srv/nas: {ensure: directory}]]}'
cat >private.yaml <<<'data: {password: "k3Jx9qLm"}'
cat >staging.yaml <<<'data: {stage: staging}'
cat >m.yaml <<'END'
ccm:
  strict: true
  shared_data: [all.yaml, trust.yaml, guests.yaml, nas.yaml, staging.yaml]
  secrets: [private.yaml]
  resources:
    - file:
        - /srv/a: {ensure: present, content: "{{ join(Data.trusted, ',') }} {{ join(Data.networks, ',') }} {{ Data.verbose }} {{ Data.share }} {{ Data.password }}"}
END
applies; has_text /srv/a 'office office,guests true /data k3Jx9qLm'
ends 0 ccm check m.yaml
