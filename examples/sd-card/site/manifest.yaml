# From a plain Debian to a board with DHCP, the time, a login for root, and its own name.
# It is applied to the card with --root, and again on the board. docs/rescue.md has the commands,
# which put your public key into this folder as `admin.pub`.
data:
  kind: board

# `ccm facts host.board.model` shows the model. With --root, there is none.
hierarchy:
  order:
    - model:{{ lookup('facts.host.board.model', 'none') }}
overrides:
  model:TI AM335x BeagleBone Black: { kind: beagle }
  model:linux,dummy-virt: { kind: qemu }

ccm:
  fail_on_error: true
  resources:
    - user:
        - root: { authorized_keys: ["{{ file('admin.pub') }}"] }

    # With --root, systemd-resolved cannot make this link itself.
    - link:
        - /etc/resolv.conf: { target: ../run/systemd/resolve/stub-resolv.conf, force: true }

    # These are installed on the laptop, so the board needs neither a mirror nor the right time.
    - package:
        - defaults: { recommends: false }
        - openssh-server
        - systemd-resolved
        # Leave this out with examples/roles/time, since it replaces chrony.
        - systemd-timesyncd

    - file:
        - /etc/systemd/network/wired.network:
            ensure: present
            content: |
              [Match]
              Name=en* eth*
              [Network]
              DHCP=yes
    - service:
        - systemd-networkd: { enable: true, subscribe: [file#/etc/systemd/network/wired.network] }

    # Only a running board knows its model and its machine id.
    - apply:
        - name.yaml:
            data: { kind: "{{ Data.kind }}" }
            control: { unless: "lookup('facts.offline', false)" }
