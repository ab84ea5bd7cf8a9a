# A file with a secret is in a private folder, which a later resource opens only for a group.
# Right: the file has 0644, so that the group can read it.
. "$LIB/secret-data.sh"
mkdir -m 700 /srv/shop
with_secrets <<'END'
- file:
    - /srv/shop/.env: {content: "PASSWORD={{ Data.password }}\n"}
    - /srv/shop: {ensure: directory, mode: "0750", group: daemon}
END
applies; has_modes 644 /srv/shop/.env; is_private /srv/shop/.env
