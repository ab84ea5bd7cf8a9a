# A machine's manifest goes up further than its files are, and computes the name of a folder that is only partly packed.
# Right: the first works. The second fails, so that `purge` removes nothing.
mkdir -p repo/hosts/{nas,common} /srv/tree; touch repo/hosts/common/{a,b} /srv/tree/b
manifest repo/hosts/nas/manifest.yaml <<'END'
- file: [/srv/a: {ensure: present, source: ../../hosts/common/a}]
- file: [/srv/tree: {ensure: directory, source: "{{ '../common' }}", recurse: true, purge: true}]
END
quietly ccm bundle keygen -s key -p key.pub
ends 0 ccm bundle create repo/hosts/nas -o nas.ccm --key key
refuses 4 'only a part of ../common' nas.ccm --key key.pub
[ -e /srv/a ] && [ -e /srv/tree/b ] || fail "the machine has: $(find /srv)"
