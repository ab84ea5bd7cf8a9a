# A folder got a default ACL after its files were made. A resource and a large copy change their content.
# Right: the same users read them as before. Only a new file gets the default.
need setfacl
useradd eve; mkdir /srv/d source
for name in one {1..20}; do install -m 640 <(echo old) /srv/d/$name; done
for name in {1..20}; do install -m 640 <(echo new) source/$name; done
quietly setfacl -m d:u:eve:r /srv/d
manifest <<'END'
- file:
    - /srv/d/one: {content: new, mode: "0640"}
    - /srv/d/added: {content: new, mode: "0640"}
    - /srv/d: {ensure: directory, source: source, recurse: true}
END
applies; stable; has_modes '640 640' /srv/d/{one,1}
has_text <(cd /srv/d && runuser -u eve -- find . -type f -readable) ./added
