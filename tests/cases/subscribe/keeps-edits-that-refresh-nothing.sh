# Lines change files that commands follow. One line has its own reload, one file is a seed, one command reboots, and one allows the name.
# Right: only the reload runs.
. "$LIB/first-change.sh"
mkdir /srv/boot; touch /srv/{db,seed,web,boot/stamp,boot/config}
site <<'END'
- file: [/srv/db: {ensure: present}, /srv/seed: {content: "", replace: false}, /srv/web: {ensure: present}, /srv/boot/config: {ensure: present}]
- line: [/srv/db: {line: a}, /srv/seed: {line: a}, /srv/web: {line: a}, /srv/boot/stamp: {line: a}]
- exec:
    - defaults: {provider: shell, refreshonly: true}
    - echo restart >>/srv/calls: {subscribe: ["file#/srv/db"]}
    - echo reload >>/srv/calls: {subscribe: ["line#/srv/db"]}
    - echo create >>/srv/calls: {subscribe: ["file#/srv/seed"]}
    - echo allowed >>/srv/calls: {subscribe: ["file#/srv/web"], allow_warnings: [missed-edit]}
    - echo reboot >>/srv/calls: {subscribe: ["file#/srv/boot/*"], reboots: true}
END
applies; stable; has_text /srv/calls reload
