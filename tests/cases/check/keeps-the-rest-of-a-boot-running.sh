# At boot, the machine lacks the fact that chooses its override. Another template is broken.
# Right: only these two files fail, and the uplink is set up.
. "$LIB/first-change.sh"
site $'hierarchy: {order: ["unit:{{ Facts.unit }}"]}\noverrides: {"unit:gate": {wan: eth1}}' <<'END'
- file:
    - /srv/wan: {content: "device {{ Data.wan }}"}
    - /srv/motd: {content: "Hello {{ 1 + }}"}
    - /srv/uplink.conf: {content: dhcp}
END
refuses 4 Data.wan; has_text /srv/uplink.conf dhcp; srv_has first uplink.conf
