# Every type of resource. checks.sh confirms each one after a boot.
data:
  site: north
ccm:
  resources:
    - package:
        - ccm:
            ensure: present
            source: "{{ Environ.PACKAGE }}"
            control: {unless: "Environ.LACKS contains 'package'"}
    - group:
        - crew: {gid: 2400}
    - user:
        - ann: {uid: 2401, groups: [crew], authorized_keys: ["{{ file('key.pub') }}"]}
        - root: {authorized_keys: ["{{ file('key.pub') }}"]}
    - file:
        - ~ann/note: {ensure: present, content: hello, owner: ann, group: crew, mode: "0640"}
    - line:
        - /etc/profile: {line: export SITE=north, create: true}
    - archive:
        - /srv/app.tar.gz:
            ensure: present
            url: /reboot/app.tar.gz
            extract_parent: /srv/app
            creates: /srv/app/templates
            owner: root
            group: root
    - link:
        - /srv/current: {target: /srv/app}
    - scaffold:
        - /srv/made: {ensure: present, source: templates}
    - exec:
        - echo once >>/srv/ran: {provider: shell, creates: /srv/ran}
    - apply:
        - nested.yaml: {}
    - hostname:
        - router7: {}
    - timezone:
        - Asia/Tokyo: {}
    - module:
        - dummy: {}
    - sysctl:
        - vm.swappiness: {value: "17"}
        - net.ipv4.tcp_fin_timeout: {value: "23"}
    - mount:
        - /srv/ram: {device: tmpfs, fstype: tmpfs, options: size=3m}
        - /srv/later: {ensure: present, device: tmpfs, fstype: tmpfs, options: size=2m}
        - /srv/data:
            device: /dev/nvme0n2
            fstype: ext4
            mkfs: true
            control: {unless: "Environ.LACKS contains 'mkfs'"}
    - swap:
        - /swapfile: {size: 8M}
        - /dev/nvme0n3:
            priority: 5
            control: {unless: "Environ.LACKS contains 'priority'"}
        - /dev/nvme0n3:
            control: {if: "Environ.LACKS contains 'priority'"}
    - file:
        - /srv/data/kept:
            ensure: present
            content: data
            control: {unless: "Environ.LACKS contains 'mkfs'"}
        - /boot/cmdline.txt: {ensure: present, into: words, values: {sysctl.vm.dirty_ratio: 33}}
    - uci:
        - "system.@system[0].description":
            value: north
            control: {unless: "Environ.LACKS contains 'uci'"}
    - cron:
        - each-minute:
            schedule: "0/1 * * * monday-sunday"
            user: ann
            command: |
              printf '%s #%s' "$(id -un)" "$(cat /proc/sys/kernel/random/boot_id)" >/home/ann/job
    - service:
        - beacon: {ensure: running, enable: true}
