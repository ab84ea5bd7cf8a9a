# The user comments out a machine's only setting below `ssh:`. That key is now null, and replaces the whole shared map.
# Right: the run stops, and names the empty key. Otherwise the template's defaults would replace all shared settings.
. "$LIB/first-change.sh"
printf '%s\n' data: '  ssh: {port: 2222, passwords: "no"}' >all.yaml
printf '%s\n' data: '  ssh:' '#    port: 2200' >gate.yaml
manifest <<<'- file: [/srv/ssh.conf: {content: "Port {{ Data.ssh?.port ?? 22 }}, passwords {{ Data.ssh?.passwords ?? `yes` }}"}]'
echo '  shared_data: [all.yaml, gate.yaml]' >>m.yaml
refuses 1 gate.yaml:2; unwritten /srv/ssh.conf
