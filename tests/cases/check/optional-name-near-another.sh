# An access point has `lan`, but neither `wan` nor `vlan`. A switch and a variable of the environment are not set either.
# Right: the check passes, and the optional parts are left out.
manifest <<'END'
- file:
    - /srv/lan: {ensure: present, content: "{{ Data.lan }} {{ Data.vlan ?? 1 }}", control: {unless: Data.maintenance}}
    - /srv/wan: {ensure: present, content: "{{ Data.wan }}", control: {if: Data.wan != nil}}
    - /srv/proxy: {ensure: present, content: "{{ Environ.SITE_PROXY }}", control: {if: Environ.SITE_PROXY != ''}}
END
echo 'data: {lan: eth0}' >>m.yaml
works
has_text /srv/lan 'eth0 1'
[ ! -e /srv/wan ] && [ ! -e /srv/proxy ] || fail "an optional file was written"
