# Gives the board a name such as beagle-3f09c2. After the reboot, the DHCP server and all daemons know it.
ccm:
  resources:
    - line:
        - /etc/hosts:
            create: true
            pattern: '^127\.0\.1\.1\s'
            line: "127.0.1.1 {{ Data.kind }}-{{ file('/etc/machine-id')[:6] }}"
    - hostname:
        - "{{ Data.kind }}-{{ file('/etc/machine-id')[:6] }}": { alias: board }
    - exec:
        - reboot: { reboots: true, refreshonly: true, subscribe: [hostname#board] }
