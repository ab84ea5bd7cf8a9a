# A user does not want ccm to look at some families of facts.
# Right: `--skip-facts` gathers only the others. To read a skipped fact is an error; only `lookup` with a default goes on, and warns.
. "$LIB/levels.sh"
need strace
ends 0 ccm facts --skip-facts cpu,memory @keys; has_text <(tr -d ' \n"' <out.txt) '[host,network,partition]'
ends 1 ccm facts --skip-facts network network.default_ipv4
for list in cpus cpu,,host ''; do refuses 1 'cpu, host, memory, network or partition' --skip-facts "$list" m.yaml; done
data=''

# A change makes a run gather all remaining families.
for flag in --no-sync --info; do
    writes 'content: "{{ Facts.host.info.os }}"'
    ends 0 strace -f -o calls ccm apply $flag --skip-facts memory,partition m.yaml; wrote linux
    grep -q /proc/uptime calls && ! grep -qE '/proc/(meminfo|filesystems)' calls || fail "$flag: a skipped family was read"
done

writes "content: \"{{ lookup('facts.memory.virtual.total', 0) }}\""
sed -i 's/^ccm:$/&\n  strict: true/' m.yaml
applies --skip-facts memory m.yaml; wrote 0
[ "$(grep -c 'the default is used.*--skip-facts' out.txt)" = 1 ] || fail "not one warning: $(cat out.txt)"

for read in Facts.network.default_ipv4 'len(Facts.network.interfaces)' "Facts['network'] ?? 1" "'network' in Facts" \
    "lookup('facts.network|interfaces.#')" "jet('[[ isset(Facts.network.default_ipv4) ]]')"; do
    writes "content: \"{{ $read }}\""
    refuses 4 '--skip-facts leaves that family out' --skip-facts network m.yaml
    [ ! -e /srv/out ] || fail "$read has written a file"
done
mkdir templates; echo '{{ range .facts.cpu.info }}worker{{ end }}' >templates/workers
manifest <<<'- scaffold: [/srv/app: {ensure: present, source: templates, engine: go}]'
refuses 4 'a fact of cpu is read' --skip-facts cpu m.yaml

# Facts that the user gives are there, and their neighbours stay unknown.
given=(--skip-facts host --fact host.info.hostname=web m.yaml)
writes 'content: "{{ Facts.host.info.hostname }}"'; applies "${given[@]}"; wrote web
writes "content: \"{{ Facts.host['info'].platform == 'debian' }}\""; refuses 4 'a fact of host is read' "${given[@]}"

# In a level, a default would choose the data of another machine.
for read in Facts.host.info.os "Facts.host.info.os ?? ''" "lookup('facts.host.info.os', '')"; do
    writes 'content: text'; echo "hierarchy: {order: [\"os:{{ $read }}\"]}" >>m.yaml
    refuses 1 'a fact of host is read' --skip-facts host m.yaml
done
data="os: \"{{ lookup('facts.host.info.os') }}\""; writes 'content: text'
refuses 1 'a fact of host is read' --skip-facts host m.yaml

mkdir -p image/etc; data=''; writes 'content: "{{ Facts.cpu.info }}", parents: true'
refuses 4 'a fact of cpu is read' --root image --skip-facts cpu m.yaml
