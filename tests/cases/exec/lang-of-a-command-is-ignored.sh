# Gives a command a UTF-8 locale with LANG or LC_CTYPE, as PostgreSQL's initdb needs it.
# Right: the command and its guard have that locale.
manifest <<'EOF'
- exec:
    - locale charmap >/srv/lang: {provider: shell, environment: [LANG=C.UTF-8], onlyif: locale charmap | grep -q UTF-8}
    - locale charmap >/srv/ctype: {provider: shell, environment: [LC_CTYPE=C.UTF-8]}
EOF
applies; has_text /srv/lang UTF-8; has_text /srv/ctype UTF-8
