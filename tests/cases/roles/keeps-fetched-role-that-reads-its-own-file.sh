# A role that is not read early writes a file, and its next resource reads that.
# Right: both are written.
manifest /srv/role.yaml <<'END'
- file:
    - /srv/id: {content: seven}
    - /srv/out: {content: "id {{ file('/srv/id') }}"}
END
manifest <<<'- apply: [/srv/role.yaml: {}]'
applies; has_text /srv/out 'id seven'
