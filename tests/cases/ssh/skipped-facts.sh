# A user skips facts on another machine.
# Right: `--skip-facts` holds there, and a wrong family is refused before the login.
# Tier: slow
. "$LIB/ssh.sh"
target gate 2201
ends 1 ccm facts --host gate --skip-facts cpus; says 'cpu, host, memory'
[ "$(logins gate)" = 0 ] || fail "ccm has logged in"
ends 0 ccm facts --host gate --skip-facts cpu,memory @keys; has_text <(tr -d ' \n"' <out.txt) '[host,network,partition]'
manifest <<<'- file: [/srv/size: {ensure: present, content: "{{ Facts.memory.virtual.total }}"}]'
refuses 4 'a fact of memory is read' --host gate --skip-facts memory m.yaml
applies --host gate --skip-facts cpu m.yaml
