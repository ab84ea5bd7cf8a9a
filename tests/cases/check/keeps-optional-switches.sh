# Conditions read a key, a fact and a field that only some machines have. No resource removes anything.
# Right: a missing name counts as false, and the run succeeds.
. "$LIB/first-change.sh"
site 'data: {tls: null}' <<'END'
- file:
    - /srv/motd: {content: open, control: {unless: Data.maintenance}}
    - /srv/web: {content: x, control: {if: "Facts.role == 'web'"}}
    - /srv/tls: {content: x, control: {if: Data.tls}}
    - "/srv/{{ Item.name }}": {content: up, each: [{name: wiki}], control: {unless: Item.disabled}}
END
applies; srv_has first motd wiki
