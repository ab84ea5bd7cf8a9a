# Installs security updates every day, with unattended-upgrades. The timers of apt start it, or cron without systemd.
data:
  # Whether to install the distribution's other updates too, those of its suite CODENAME-updates.
  # @validate value == true || value == false
  upgrades_all: false

  # More sources to upgrade from, as `apt-cache policy` shows them: "origin=Example,codename=stable".
  # @validate type(value) == "array"
  upgrades_origins: []

  # Packages to leave alone: regular expressions for the start of their names.
  # @validate type(value) == "array"
  upgrades_exclude: []

  # The time of day for a reboot that an upgrade asks for, such as "03:30". Without it, the machine is never rebooted.
  # @validate value matches "^(([01][0-9]|2[0-3]):[0-5][0-9])?$"
  upgrades_reboot_at: ""

  # Who gets a mail if an upgrade fails.
  # @validate value matches "^[A-Za-z0-9_.+@-]*$"
  upgrades_mail: ""

ccm:
  fail_on_error: true
  resources:
    - apply:
        name: entry.yaml
        each: "{{ concat(Data.upgrades_origins, Data.upgrades_exclude) }}"
        data: {upgrades_entry: "{{ string(Item) }}"}

    - package: [unattended-upgrades]

    # Later files win, and lists are joined: the origins of the distribution in 50unattended-upgrades stay.
    - file:
        name: /etc/apt/apt.conf.d/52automatic-upgrades
        ensure: present
        mode: "0644"
        content: "{{ jet('apt.conf.jet') }}"
        validate: apt-config -c % shell
