# A site with Ansible's lookup('env', 'SITE') in its shared data is sent with --host, and packed as a bundle.
# Right: it runs while nothing reads that value. A resource that reads it is refused, and no variable is written or shown.
# Tier: slow
. "$LIB/ssh.sh"
target box 2201
printf 'SITE=office\nAPI_TOKEN=lantern-4471\n' >.env; chmod 600 .env
mkdir site; echo "data: {name: box, site: \"{{ lookup('env', 'SITE') }}\"}" >site/all.yaml
quietly ccm bundle keygen -s key -p key.pub
writes() {
    manifest site/manifest.yaml <<<"- file: [/srv/motd: {ensure: present, content: '{{ $1 }}'}]"
    echo '  shared_data: [all.yaml]' >>site/manifest.yaml
}
writes Data.name; applies --host box site
quietly ccm bundle create site -o site.ccm --key key; applies --key key.pub site.ccm

writes Data.site; refuses 1 Environ.SITE --host box site
exits 1 grep lantern out.txt || fail "the token is shown"
has_text <(on box cat /srv/motd) box
rm site.ccm; quietly ccm bundle create site -o site.ccm --key key
refuses 1 Environ.SITE --key key.pub site.ccm; has_text /srv/motd box
