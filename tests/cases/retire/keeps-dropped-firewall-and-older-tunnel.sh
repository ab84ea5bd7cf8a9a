# A site drops the firewall, a stopped daemon, and an instance that ran before the site. Each has subscribed to a retired file.
# Right: none of them is stopped, started or refreshed.
# Tier: slow
. "$LIB/retire.sh"
. "$LIB/systemd.sh"
boot_with_journal
for name in nftables idle tunnel@; do
    printf '%s\n' '[Service]' "ExecStartPre=/bin/sh -c 'echo %n >>/srv/starts'" 'ExecStart=/bin/sleep 9999' >/lib/systemd/system/$name.service
done
systemctl start nftables idle tunnel@older || fail "setup: the services do not start"
revision <<'END'; applies
- file: [/srv/extra: {content: x}]
- service: ["{{ Item }}": {each: [nftables, idle, tunnel@older], subscribe: ["file#/srv/extra"]}]
END
systemctl stop idle; rm /srv/starts
revision <<<'- file: [/srv/mark: {content: x}]'; applies; gone /srv/extra /srv/starts
for name in nftables tunnel@older; do systemctl -q is-active $name || fail "$name has stopped"; done
