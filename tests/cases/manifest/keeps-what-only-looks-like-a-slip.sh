# `force` is computed, a file's name has a star, && is quoted, a guard asks a missing program, and jet prints `no`.
# Right: each does what it says.
. "$LIB/first-change.sh"
echo old >/srv/conf; touch '/srv/*.example.org.pem' /srv/www.example.org.pem
echo '[[ if Data.dns ]]UseDNS [[ Data.dns ]][[ end ]]' >dns.jet
site 'data: {state: present, dns: "no"}' <<'END'
- file:
    - /srv/conf: {ensure: "{{ Data.state }}", force: "{{ Data.state == 'absent' }}", content: new}
    - "/srv/*.example.org.pem": {ensure: absent}
    - /srv/dns: {content: "{{ jet('dns.jet') }}"}
- exec:
    - quoted: {command: "touch '/srv/&&'"}
    - install: {command: touch /srv/installed, provider: shell, unless: no-such-tool --version}
END
applies; has_text /srv/conf new; has_text /srv/dns 'UseDNS no'
srv_has '&&' conf dns first installed www.example.org.pem
