# A machine that keeps the right time: chrony installed, set up, running now and at boot.
#
#     ccm apply --noop examples/clock/manifest.yaml     says what would change
#     ccm apply examples/clock/manifest.yaml            does it, as root
#
# What it is called differs between systems. That is data; the resources are the same everywhere.
data:
  service: chronyd
  config: /etc/chrony.conf
  # @validate type(value) == "array"
  servers: [0.pool.ntp.org, 1.pool.ntp.org]

hierarchy:
  order:
    - "family:{{ lookup('facts.host.info.platformFamily') }}"

overrides:
  family:debian: { service: chrony, config: /etc/chrony/chrony.conf }
  family:alpine: { config: /etc/chrony/chrony.conf }

ccm:
  resources:
    - package: [chrony]

    - file:
        - "{{ Data.config }}":
            ensure: present
            alias: config
            owner: root
            group: root
            mode: "0644"
            content: |
              {{ join(map(Data.servers, "server " + # + " iburst"), "\n") }}
              driftfile /var/lib/chrony/drift
              makestep 1 3
              rtcsync

    # Restarted whenever its configuration has changed.
    - service:
        - "{{ Data.service }}":
            enable: true
            subscribe: [file#config]
