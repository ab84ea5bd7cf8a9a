# JSON text has an expression directly before its closing braces.
# Right: the expression ends at the first two braces.
manifest <<'EOF'
- file:
    - /srv/request.json:
        content: '{"key": {"size": {{ 128 * 2 }}}}'
EOF
applies; has_text /srv/request.json '{"key": {"size": 256}}'
