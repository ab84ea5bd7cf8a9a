# Hardens the server of OpenSSH. Passwords are turned off only together with a key that replaces them.
data:
  # Public keys, one on each line. With them, nobody can log in with a password; without, logins stay as they are.
  # @validate value == "" || value matches "^(ssh-|ecdsa-|sk-)[^ ]+ AAAA"
  ssh_key: ""

  # The account that gets the keys. It is created if it is missing.
  # @validate value matches "^[a-z_][a-z0-9_.-]*$"
  ssh_admin: root

  # Whether ssh_admin loses all keys but those of ssh_key. Without this, a key that leaves ssh_key still logs in.
  # @validate value == true || value == false
  ssh_only_keys: false

  # Whether root may still log in with a key. false needs ssh_key and another ssh_admin, who should be able to become root.
  # @validate value == true || value == false
  ssh_root_login: true

  # If there are any, only these accounts and ssh_admin may log in.
  # @validate type(value) == "array"
  ssh_users: []

  # Whether clients may forward ports and their agent. A jump host needs this.
  # @validate value == true || value == false
  ssh_forwarding: false

ccm:
  # No later step may happen without the key.
  fail_on_error: true
  resources:
    - apply:
        name: entry.yaml
        each: "{{ Data.ssh_users }}"
        data: {ssh_entry: "{{ string(Item) }}"}

    - package: [openssh-server]

    # Has ssh-keygen refuse a key that is cut off.
    - file:
        name: /etc/ssh/admin.pub
        control: {if: 'Data.ssh_key != ""'}
        ensure: present
        content: "{{ trim(Data.ssh_key) }}\n"
        validate: ssh-keygen -l -f %

    - user:
        name: "{{ Data.ssh_admin }}"
        each: "{{ Data.ssh_key == '' ? [] : [Data.ssh_key] }}"
        authorized_keys: ["{{ Item }}"]
        only_keys: "{{ Data.ssh_only_keys }}"

    - file:
        # sshd takes the first value of a setting, so this comes before files such as 50-cloud-init.conf.
        - /etc/ssh/sshd_config.d/00-hardening.conf:
            ensure: present
            mode: "0644"
            content: "{{ jet('hardening.conf.jet') }}"

    # The sshd_config of a machine that was upgraded from an old release does not read the directory.
    - line:
        name: sshd reads its directory
        path: /etc/ssh/sshd_config
        line: Include /etc/ssh/sshd_config.d/*.conf
        before: "^[A-Za-z]"

    # A reload checks the whole configuration first, and keeps open sessions.
    - service:
        name: ssh
        ensure: running
        on_change: reload
        subscribe: ["file#/etc/ssh/sshd_config.d/00-hardening.conf", "line#sshd reads its directory"]
