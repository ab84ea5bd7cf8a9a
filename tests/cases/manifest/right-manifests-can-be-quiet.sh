# A new user writes forty right strict manifests that lie close to the checks. Those verdicts are model-labelled.
# Right: each is quiet in the check and in two runs, or becomes so with the name that its message shows. `-v` prints both counts.
# Tier: slow
quiet=0 allowed=0
# warnings [FLAGS]: checks m.yaml and applies it twice. The warnings and errors are in warnings.txt.
warnings() {
    rm -rf /srv/*; mkdir -p /srv/{web,card/etc,card/srv}
    ccm check m.yaml >all.txt 2>&1
    for _ in 1 2; do
        ccm apply m.yaml "$@" >>all.txt 2>&1
        case $? in 0) ;; 1 | 4) echo 'error: the run fails' >>all.txt ;; *) fail "ccm has crashed" ;; esac
    done
    grep -E 'level=WARN|error:|ERROR' all.txt >warnings.txt
}
# right TOP [FLAGS] <<END: the manifest with these resources and sections is quiet, or one line makes it so.
right() {
    manifest; printf '  strict: true\n%s\n' "$1" >>m.yaml
    echo "$((quiet + allowed + 1)): $(sed -n 3p m.yaml)" >&2
    warnings "${@:2}" || { quiet=$((quiet + 1)); return; }
    names=$(grep -oP '\[\K[a-z-]+(?=\]("|$| ))' warnings.txt | sort -u | paste -sd,)
    sed -i "s/^ccm:$/&\n  allow_warnings: [$names]/" m.yaml; echo "   allows $names" >&2
    warnings "${@:2}" && fail "not quiet: $(head -1 warnings.txt)"
    allowed=$((allowed + 1))
}
writes() { right "${2:-}" "${@:3}" <<<"- file: [/srv/out: {content: \"$1\"}]"; }
when() { right "${2:-}" <<<"- file: [/srv/out: {content: x, control: {if: \"$1\"}}]"; }
printf 'Raspberry Pi 4\0' >/opt/model; echo on >/opt/state; echo 'host {{fqdn}}' >/opt/hosts.tmpl

when "output('cat /opt/model') contains 'Pi'"
when "file('/opt/model') contains 'Pi'"
when "trim(file('/opt/state')) == 'on'"
when "Facts.host.info.platformFamily == 'rhel' && Facts.host.info.packageArch == '$(uname -m)'"
when "Facts.host.info.platform in ['debian', 'ubuntu']"
when "hasPrefix(Facts.host.info.platformVersion, '12')"
when "succeeds(['id', '-u', 'root'])"
when "succeeds('command -v sh >/dev/null 2>&1')"
when "succeeds(['grep', '-q', '{{fqdn}}', '/opt/hosts.tmpl'])"
when "len(glob('/opt/*.tmpl')) > 0"
when "(Data.proxy ?? '') != ''" 'data: {proxy: null}'
when "Data.release >= '2024-01-31'" "data: {release: '2024-10-01'}"
when "Facts.network.default_ipv4 != ''"

writes "ports {{ Data.ports }}" 'data: {ports: [80, 443]}'
writes "hosts = {{ toJSON(Data.hosts) }}" 'data: {hosts: [a, b]}'
writes "# made for {{ Data.hosts }}" 'data: {hosts: [a, b]}'
writes "{{ join(sort(keys(Data.ports)), ' ') }}" 'data: {ports: {web: 80, dns: 53}}'
writes "v6={{ Facts.network.default_ipv6 }}"
writes "{{ Data.names['404'] }}" 'data: {names: {404: missing, 500: broken}}'
writes "{{ Data.url }}" 'data: {url: "https://{{ Data.host }}:{{ Data.port ?? 443 }}", host: nas, port: null}'
writes "{{ Data.size }}" $'data:\n  # @validate value > 0\n  size: 2'
writes "{{ len(Data.users) }}" $'data:\n  # @validate len(value) > 0\n  users: [ann]'
writes "{{ Data.port }}" $'data: {port: 80}\nhierarchy: {order: ["rack:{{ lookup(`facts.rack.name`, `none`) }}"]}\noverrides: {"rack:east": {port: 81}}'
writes "workers={{ len(Facts.cpu.info) }}" '' --root /srv/card

echo 'data: {lan: null, nets: [office], token: null}' >all.yaml
echo 'data: {lan: shop, printer: "print.{{ Data.lan }}", trusted: "{{ Data.nets }}"}' >shop.yaml
echo "data: {nets: \"{{ concat(Data.nets, ['guests']) }}\"}" >guests.yaml
writes "{{ Data.printer }}" '  shared_data: [all.yaml, shop.yaml]'
writes "{{ join(Data.trusted, ',') }}" '  shared_data: [all.yaml, shop.yaml, guests.yaml]'
manifest role.yaml <<<'- file: [/srv/role: {content: "{{ Data.port }}"}]'; echo 'data: {port: 22}' >>role.yaml
right $'  shared_data: [all.yaml, m.yaml]\ndata: {port: 2222}' <<<'- apply: [role.yaml: {}]'

printf '#!/bin/sh\n{* runs the backup *}\nexec tar -c [[ Data.top ]] "$@"\n' >backup.jet
writes "{{ jet('backup.jet') }}" 'data: {top: /srv}'
printf '[[ range _, host := Data.hosts ]]\nserver [[ host ]];\n[[ end ]]\n' >pool.jet
writes "{{ jet('pool.jet') }}" 'data: {hosts: [a, b]}'
echo '$ANSIBLE_VAULT;1.1;AES256' >vault.yml
right '' <<<'- file: [/srv/vault.yml: {source: vault.yml}]'
right '' <<<'- file: [/srv/alert.yml: {content: !unsafe "{{ $labels.instance }}", template: false}]'
right '' <<<'- file: [/srv/seed: {content: x, replace: false}]'
right 'data: {users: [{name: ann}, {name: bob, greeting: ""}]}' <<'END'
- file: ["/srv/{{ Item.name }}": {each: "{{ Data.users }}", content: "{{ Item.greeting ?? 'hello' }}", control: {unless: "Item.greeting == ''"}}]
END
right '' <<'END'
- file: [/srv/web/site.conf: {content: x}]
- exec: ["true": {refreshonly: true, subscribe: ["file#/srv/web/*"]}]
END
right '' <<'END'
- file: [/srv/web/site.conf: {ensure: absent}]
- line: [/srv/web/README: {line: managed by ccm, create: true}]
- exec: ["true": {refreshonly: true, subscribe: ["file#/srv/web/*"]}]
END
right '' <<'END'
- file: [/srv/web/site.conf: {content: x}]
- exec: ["true": {refreshonly: true, subscribe: ["file#/srv/web/*"]}]
- file: [/srv/web/ready: {content: x}]
END
right 'data: {state: absent}' <<<'- exec: ["true": {ensure: "{{ Data.state }}"}]'
right '' <<<'- exec: ["true": {tries: 3, health_checks: [command: "true"]}]'
right '' <<<'- exec: ["echo saved, reboot to finish": {}]'
right '' <<<'- exec: [make: {command: "touch /srv/made", unless: "bash -c \"[[ -e /srv/made ]]\""}]'
echo "$quiet are quiet, and $allowed become quiet with one line" >&2
[ $((quiet + allowed)) = 40 ] || fail "not forty manifests"
