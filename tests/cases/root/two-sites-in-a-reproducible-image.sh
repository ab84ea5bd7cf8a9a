# Two sites with equal top manifests build one reproducible image. Each leaves a refresh for a role that is skipped.
# Right: each site does its own refresh later, and only once.
need busybox
busybox_system disk; mkdir disk/srv a b
export SOURCE_DATE_EPOCH=1700000000
for site in a b; do
    manifest $site/m.yaml <<<'- apply: [main.yaml: {}]'
    manifest $site/main.yaml <<<"- file: [/srv/$site: {ensure: present}]
- apply: [late.yaml: {control: {if: \"fileExists('/srv/go')\"}}]"
    manifest $site/late.yaml <<<"- exec: [echo $site >>/srv/ran: {provider: shell, refreshonly: true, subscribe: ['file#/srv/$site']}]"
    applies --root disk $site/m.yaml
done
cp -a disk/srv disk/var /; touch /srv/go
for site in a b a b; do applies $site/m.yaml; done
has_text <(xargs </srv/ran) 'a b'; has_text <(ls /var/lib/ccm/pending) ''

# These sites differ in the name of their file, and use the same alias.
rm -r /srv/{go,ran} disk/var/lib/ccm
for site in c d; do
    manifest $site.yaml <<<"- apply: ['{{ Item }}': {each: [role-$site.yaml]}]"
    manifest role-$site.yaml <<<"- file: [/srv/$site: {ensure: present, alias: conf}]
- apply: [late-$site.yaml: {control: {if: \"fileExists('/srv/go')\"}}]"
    manifest late-$site.yaml <<<"- exec: [echo $site >>/srv/ran: {provider: shell, refreshonly: true, subscribe: ['file#conf']}]"
    applies --root disk $site.yaml
done
cp -a disk/srv disk/var /; touch /srv/go
for site in c d c d; do applies $site.yaml; done
has_text <(xargs </srv/ran) 'c d'

# These sites differ only in their data. The second is edited before the first boot.
rm -r /srv/{go,ran,c,d} disk/srv/{c,d} disk/var/lib/ccm
for site in c d; do
    mkdir $site
    manifest $site/m.yaml <<<"- apply: ['../role-{{ Data.site }}.yaml': {}]"
    echo "data: {site: $site}" >>$site/m.yaml
    applies --root disk $site/m.yaml
done
cp -a disk/srv disk/var /; touch /srv/go; echo '# A comment.' >>d/m.yaml
for site in c d c d; do applies $site/m.yaml; done
has_text <(xargs </srv/ran) 'c d'
