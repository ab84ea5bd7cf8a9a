# Conditions read a key and a fact that only some machines have.
# Right: the files are written.
hostname nas; echo old | tee /srv/a >/srv/b
manifest <<'END'
- file:
    - /srv/a: {content: new, control: {unless: Data.maintenance}}
    - /srv/b: {content: new, control: {unless: 'Facts.platform == "appliance"'}}
END
applies; has_text /srv/a new; has_text /srv/b new
