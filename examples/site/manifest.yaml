# The server of a small office with 180 telephones, on Debian. It has 50 packages, 20 services, 200 files, a key for each
# of 10 branches, two administrators and a backup each night.
#
#     ccm apply --render examples/site/manifest.yaml    prints all resources
#     ccm apply --noop examples/site/manifest.yaml      prints what would change
#
# It is the load of a benchmark, so do not apply it to a real machine. It turns off passwords for ssh while its keys are
# placeholders, and starts a DHCP server. The services' settings are incomplete, and nothing creates the backup's repository.
#
# This file has the data. resources.jet says what is made of it. site.sh does the same as a shell script, so that
# `cargo xtask bench --site` can compare the two.
data:
  domain: berlin.example.org
  telephone_server: 10.7.0.5
  telephones: { first: 101, last: 280 }
  branches: [aachen, bremen, dresden, erfurt, essen, halle, kiel, mainz, ulm, worms]

  users:
    ann: ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIJ1mRQBBl2kCnT0cOwYVXbMwNsJv3w2b0Jc0K9uJp0aa ann
    bob: ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIHn4Zr2Qe6b9yTq1sYdK7mLx5vWc8pUf3gRi0oEa2Nbb bob

  # Each service has a file with the settings of this office. It is restarted when they change.
  services:
    apt-cacher-ng: { file: /etc/apt-cacher-ng/office.conf, text: "BindAddress: localhost 10.7.0.2" }
    atop: { file: /etc/default/atop, text: "LOGINTERVAL=60" }
    autofs: { file: /etc/auto.master.d/office.autofs, text: "/shares /etc/auto.shares" }
    chrony: { file: /etc/chrony/conf.d/office.conf, text: "server 10.7.0.1 iburst" }
    collectd: { file: /etc/collectd/collectd.conf.d/office.conf, text: "Interval 30" }
    dnsmasq: { file: /etc/dnsmasq.d/office.conf, text: "dhcp-range=10.7.1.1,10.7.1.250" }
    fail2ban: { file: /etc/fail2ban/jail.d/office.conf, text: "[sshd]\nbantime = 1h" }
    lldpd: { file: /etc/lldpd.d/office.conf, text: "configure lldp tx-interval 60" }
    mariadb: { file: /etc/mysql/mariadb.conf.d/90-office.cnf, text: "[mysqld]\nmax_connections = 50" }
    monit: { file: /etc/monit/conf.d/office, text: "set daemon 60" }
    mosquitto: { file: /etc/mosquitto/conf.d/office.conf, text: "listener 1883 10.7.0.2" }
    nfs-kernel-server: { file: /etc/nfs.conf.d/office.conf, text: "[nfsd]\nthreads = 16" }
    nginx: { file: /etc/nginx/conf.d/office.conf, text: "server_tokens off;" }
    prometheus-node-exporter: { file: /etc/default/prometheus-node-exporter, text: 'ARGS="--collector.systemd"' }
    rsyslog: { file: /etc/rsyslog.d/office.conf, text: "*.warning @10.7.0.9" }
    smartmontools: { file: /etc/default/smartmontools, text: 'smartd_opts="--interval=3600"' }
    snmpd: { file: /etc/snmp/snmpd.conf.d/office.conf, text: "rocommunity office 10.7.0.0/16" }
    ssh: { file: /etc/ssh/sshd_config.d/office.conf, text: "PasswordAuthentication no" }
    tftpd-hpa: { file: /etc/default/tftpd-hpa, text: 'TFTP_DIRECTORY="/srv/tftp"' }
    zabbix-agent: { file: /etc/zabbix/zabbix_agentd.conf.d/office.conf, text: "Server=10.7.0.9" }

  packages:
    # Those of the services.
    - apt-cacher-ng
    - atop
    - autofs
    - chrony
    - collectd
    - dnsmasq
    - fail2ban
    - lldpd
    - mariadb-server
    - monit
    - mosquitto
    - nfs-kernel-server
    - nginx
    - openssh-server
    - prometheus-node-exporter
    - rsyslog
    - smartmontools
    - snmpd
    - tftpd-hpa
    - zabbix-agent
    # Those that administrators use.
    - bash-completion
    - bind9-dnsutils
    - borgbackup
    - curl
    - ethtool
    - file
    - git
    - htop
    - iftop
    - iotop
    - jq
    - less
    - lsof
    - mtr-tiny
    - ncdu
    - nmap
    - nvme-cli
    - parted
    - pv
    - ripgrep
    - rsync
    - screen
    - strace
    - sudo
    - tcpdump
    - tmux
    - tree
    - unzip
    - vim
    - zstd

# Another office needs only what is different there: ccm apply --fact office=hamburg …
hierarchy:
  order: ["office:{{ lookup('facts.office', 'berlin') }}"]
  merge: deep

overrides:
  office:hamburg:
    domain: hamburg.example.org
    telephones: { last: 130 }
    services:
      dnsmasq: { text: "dhcp-range=10.8.1.1,10.8.1.250" }

ccm:
  resources_jet_file: resources.jet
