# Below a folder with setgid, folders are made with and without a `mode`, and one exists without the bit.
# Right, as the manual says: a new folder without `mode` inherits the bit.
mkdir -p /srv/www/old; chmod 2775 /srv/www
manifest <<'END'
- file:
    - defaults: {ensure: directory}
    - /srv/www/new: {}
    - /srv/www/old: {}
    - /srv/www/plain: {mode: "0755"}
    - /srv/www/shared: {mode: "2775"}
END
applies; stable; has_modes '2755 755 755 2775' /srv/www/{new,old,plain,shared}
