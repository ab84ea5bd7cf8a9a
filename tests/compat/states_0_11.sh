# As states.sh, which is sourced first, for what ccm stores since 0.11.0.

# site_with_each_thing: prepares a machine, and writes m.yaml. It has each kind of thing that a site can own, and a file that it cannot.
site_with_each_thing() {
    mkdir -p /etc/{config,cron.d,init.d,rc2.d,sysctl.d} /home
    printf '%s\n' 'root:x:0:0::/root:/bin/sh' 'olaf:x:1000:1000::/home/olaf:/bin/sh' >/etc/passwd
    printf '%s\n' root:x:0: staff:x:50: olaf:x:1000: >/etc/group
    printf '%s\n' 'root:$6$salt$root:1::::::' 'olaf:*:1::::::' >/etc/shadow
    printf "config zone 'lan'\n\tlist dns 'old'\n" >/etc/config/net
    # With a key for root, the other logins may be closed.
    mkdir -p /root/.ssh && echo ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIJ1mRQBBl2kCnT0cOwYVXbMwNsJv3w2b0Jc0K9uJp0aa >/root/.ssh/authorized_keys
    install /dev/null /etc/init.d/rcS
    echo old | tee shared >found
    manifest m.yaml <<'M'
- file:
    - /srv/own: {content: x}
    - /srv/edited: {content: x}
    - /srv/found: {content: x}
    - /srv/shared: {into: block, alias: ours, content: x}
    - /etc/init.d/web:
        mode: "0755"
        content: "#!/bin/sh\ncase $1 in status) test -e /srv/up || exit 3 ;; stop) rm /srv/up ;; *) touch /srv/up ;; esac\n"
- service: [web: {provider: sysv, subscribe: ["file#/srv/own"]}]
- line: [/srv/shared: {line: added}]
- link: [/srv/link: {target: own}]
- cron: [report: {schedule: "@daily", command: /bin/true}]
- sysctl: [net.ipv4.ip_default_ttl: {value: "70"}]
- uci: [net.guest: {kind: zone, options: {k: "1"}}, net.lan.dns: {values: [new], only_values: false}]
- user:
    - olaf: {groups: [staff], authorized_keys: [ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIG7pvoJacQybbB7M8HPVy3nK2j3o3tdih0GIEdnHUmY+]}
    - mira: {password: $6$salt$mira}
M
}

# A site with `retire` has created its things. Its earlier revision had one more account, and another home.
sites() {
    site_with_each_thing
    echo '  retire: {site: lora}' >>m.yaml
    sed 's|^\( *\)- mira: {\(.*\)|\1- mira: {home: /home/old, \2\n\1- nils: {}|' m.yaml >earlier.yaml
    ccm apply --fact plant=north earlier.yaml
    sed -i 's|- mira: {|&home: /home/mira, |' m.yaml
    ccm apply --fact plant=north m.yaml
}
