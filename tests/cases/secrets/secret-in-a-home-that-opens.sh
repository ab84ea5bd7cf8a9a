# A new account gets a file with a secret in its home. Later, the same run opens that home for the web server.
# Right: other users cannot read the secret.
. "$LIB/secret-data.sh"
with_secrets <<'END'
- user: [shop: {home: /srv/shop}]
- file:
    - /srv/shop/.env: {owner: shop, content: "PASSWORD={{ Data.password }}\n"}
    - /srv/shop: {ensure: directory, mode: "0755"}
END
applies; has_modes 755 /srv/shop; is_private /srv/shop/.env
# The same holds if a later role opens the home, with a mode from its data.
mkdir role; manifest role/manifest.yaml <<<'- file: ["~blog": {ensure: directory, mode: "{{ Data.mode }}"}]'
echo 'data: {mode: "0711"}' >>role/manifest.yaml
with_secrets <<'END'
- user: [blog: {home: /srv/blog}]
- line: [/srv/blog/.env: {create: true, line: "PASSWORD={{ Data.password }}"}]
- apply: [role/manifest.yaml: {}]
END
applies; has_modes 711 /srv/blog; is_private /srv/blog/.env
