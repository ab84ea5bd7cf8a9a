# Edits the INI file of a container's volume, and a drop-in of a Quadlet unit. Both are below a folder named containers.
# Right: no value gets quotes.
manifest <<'END'
- file:
    - /srv/containers/samba/smb.conf: {parents: true, into: ini, values: {share: {path: /data}}}
    - /etc/containers/systemd/app.container.d/site.conf: {parents: true, into: ini, values: {Container: {Volume: /data}}}
END
applies; stable
exits 1 grep -r '"' /srv/containers /etc/containers/systemd || fail "a value has quotes"
