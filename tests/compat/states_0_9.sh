# As states.sh, which is sourced first, for what ccm stores since 0.9.0.

# A bundle allows warnings for a manifest, for a role and for a resource. Another allows every name.
allowed() {
    mkdir -p /tmp/site/role /tmp/all /etc/choria/ccm/keys
    printf '$ANSIBLE_VAULT;1.1;AES256\n61626364\n' >/tmp/site/vault.yml
    manifest /tmp/site/role/manifest.yaml <<<'- file: {name: /srv/role, content: "# {{ Data.ports }}"}'
    printf '%s\n' '  allow_warnings: [printed-list]' 'data: {ports: [22, 80]}' >>/tmp/site/role/manifest.yaml
    manifest /tmp/site/manifest.yaml <<'M'
- file: {name: /srv/peers, content: "# {{ Data.peers }}"}
- file: {name: /srv/vault.yml, source: vault.yml, allow_warnings: [placeholder-file]}
- apply: {name: role}
M
    printf '%s\n' '  allow_warnings: [printed-list]' 'data: {peers: [a, b]}' >>/tmp/site/manifest.yaml
    manifest /tmp/all/manifest.yaml <<<'- file: {name: /srv/all, content: allowed}'
    echo "  allow_warnings: [$(paste -sd, /compat/warnings.txt)]" >>/tmp/all/manifest.yaml
    ccm bundle keygen -s /tmp/key -p /etc/choria/ccm/keys/site.pub
    for name in site all; do ccm bundle create /tmp/$name -o $name.ccm --key /tmp/key; done
}

# stick applied, stick failed: the device has taken version 2 from the stick /srv/stick. A run fails without /srv/ready.
# /srv also has the bundles 1.ccm to 3.ccm, and the release's own ccm-stick. Each run adds its version to /srv/runs.
stick() {
    mkdir -p /tmp/site /etc/{default,choria/ccm/keys} stick
    cp "/compat/$release/stick/ccm-stick" .
    cat >/etc/default/ccm-stick <<'M'
mount() { command mount --bind /srv/stick "$6"; }
# The machine lacks /etc/alternatives.
awk() { busybox awk "$@"; }
M
    ccm bundle keygen -s /tmp/key -p /etc/choria/ccm/keys/site.pub
    for version in 1 2 3; do
        manifest /tmp/site/manifest.yaml <<<"- exec: {name: 'test -e /srv/ready && echo $version >>/srv/runs', provider: shell}"
        ccm bundle create /tmp/site -o $version.ccm --key /tmp/key --name site --counter $version
    done
    [ "$1" = failed ] || echo yes >ready
    cp 2.ccm stick/site.ccm
    sh ccm-stick /dev/sda1
    grep -q "^$([ "$1" = failed ] && echo FAILED || echo OK): version 2 " stick/results/*.txt
    # Random bytes would not compress, and only the size of the reserve matters.
    truncate -cs 0 /var/lib/ccm-stick/reserve
    truncate -cs 256K /var/lib/ccm-stick/reserve
}
