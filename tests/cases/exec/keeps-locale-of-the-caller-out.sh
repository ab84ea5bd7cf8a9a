# Runs commands from a login with a UTF-8 locale. One of them sets LC_ALL.
# Right: the first has the locale C, and the second its own.
manifest <<'END'
- exec:
    - locale charmap >/srv/plain: {provider: shell}
    - locale charmap >/srv/own: {provider: shell, environment: [LC_ALL=C.UTF-8]}
END
LANG=C.UTF-8 LC_ALL=C.UTF-8 LC_CTYPE=C.UTF-8 applies
has_text /srv/plain ANSI_X3.4-1968; has_text /srv/own UTF-8
