# Keeps the clock right with chrony, and serves the time to the networks that you name. chrony replaces systemd-timesyncd.
data:
  # Where the time comes from: names or addresses, each with any options of chrony, such as "time.example.org nts".
  # @validate type(value) == "array"
  time_servers: []

  # The pool that is used without time_servers.
  # @validate isHostname(value)
  time_pool: 2.pool.ntp.org

  # The networks that may ask for the time, such as 192.168.1.0/24. Without any, the port stays closed.
  # @validate type(value) == "array"
  time_allow: []

  # The address to serve on; by default all. It only applies to its own family, IPv4 or IPv6.
  # @validate value == "" || isIP(value)
  time_listen: ""

  # The stratum at which this machine serves its own clock while it reaches no server. With 0 it does not.
  # @validate value >= 0 && value <= 15
  time_local_stratum: 0

ccm:
  fail_on_error: true
  resources:
    - apply:
        name: entry.yaml
        each: "{{ concat(Data.time_servers, Data.time_allow) }}"
        data: {time_entry: "{{ string(Item) }}"}

    - package: [chrony]

    - file:
        name: /etc/chrony/chrony.conf
        ensure: present
        mode: "0644"
        content: "{{ jet('chrony.conf.jet') }}"
        validate: chronyd -p -f %

    - service:
        name: chrony
        ensure: running
        enable: true
        subscribe: ["file#/etc/chrony/chrony.conf"]
