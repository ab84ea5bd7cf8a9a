# A site drops units that a command has started, and renames an instance of a package's template.
# Right: those stop. A package's service whose unit the site has only replaced, a moved unit and an older instance run on.
# Tier: slow
. "$LIB/retire.sh"
. "$LIB/systemd.sh"
boot_systemd
text='[Service]\nExecStart=/bin/sleep 9999\n[Install]\nWantedBy=multi-user.target\n'
for name in tunnel@ packaged; do printf %b "$text" >"/lib/systemd/system/$name.service"; done
quietly systemctl start tunnel@older
revision <<END
- file:
    - "/etc/systemd/system/{{ Item }}.service": {each: [pump, packaged, moved], content: "$text"}
    - /etc/systemd/system/pump.timer: {content: "[Timer]\nOnCalendar=daily\n"}
- exec:
    - systemctl daemon-reload: {}
    - systemctl enable --now pump: {}
    - systemctl start pump.timer packaged moved: {}
- service: [tunnel@server: {enable: true}, tunnel@older: {}]
END
applies
revision <<END
- file: [/lib/systemd/system/moved.service: {content: "$text"}]
- service: [tunnel@office: {enable: true}]
END
applies
for name in pump pump.timer tunnel@server; do ! systemctl -q is-active $name || fail "$name still runs"; done
for name in packaged moved tunnel@older tunnel@office; do systemctl -q is-active $name || fail "$name does not run"; done
gone /etc/systemd/system/{pump.service,multi-user.target.wants/{pump,tunnel@server}.service}
stable
