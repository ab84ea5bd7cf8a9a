# One file with a secret has a `mode`. Another has a word that is also a secret, but reads none. The checkout was made under the umask 077.
# Right: everybody can read all three files.
. "$LIB/secret-data.sh"
umask 077; chmod 700 .; echo welcome >issue
with_secrets <<'END'
- file:
    - /etc/app.conf: {content: "{{ Data.password }}", mode: "0644"}
    - /etc/notice: {content: "Ask the admin.\n"}
    - /etc/welcome: {source: issue}
END
umask 022; applies
for file in app.conf notice welcome; do has_modes 644 /etc/$file; done
