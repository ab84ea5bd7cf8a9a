# On a small machine, a removal meets more files than fit into the journal, or than an undo can hold in memory.
# Right: with 64 MiB the run ends with 4 and all files are there. Older journals stay, and the next run works.
# Tier: system
need size
mkdir -p /etc/choria/ccm; echo 'max_size: 16M' >/etc/choria/ccm/undo.yaml
mount -t tmpfs -o nr_inodes=200k none /srv
for at in $(seq 1000); do
    folder=/srv/cache/node_modules/package-$at/lib
    mkdir -p "$folder"; for file in "$folder"/some-file-{10000..10099}.js; do : >"$file"; done
done
has() { [ "$(find /srv/cache -type f | wc -l)" = "$1" ] || fail "files are missing: $(cat out.txt)"; }
manifest <<<'- link: [/srv/cache: {target: /tmp, remove_directory: true}]'
manifest next.yaml <<<'- file: [/srv/motd: {ensure: present, content: x}]'
applies --undoable next.yaml
refuses 4 'the journal would be larger' --undoable m.yaml

# The code of a release takes 5 of the 64 MiB, and that of a debug build much more.
ulimit -v $((59 * 1024 + $(size /usr/local/bin/ccm | awk 'END { print $4 }') / 1024))
refuses 4 'the journal would' --undo-on-failure m.yaml; has 100000
[ "$(ls /var/lib/ccm/journal)" = 1.kept ] || fail "journals: $(ls -s /var/lib/ccm/journal)"
stable next.yaml

# `purge` removes one folder after the other, until the journal is as full as it can be.
mkdir empty
manifest <<<'- file: [/srv/cache/node_modules: {ensure: directory, source: empty, recurse: true, purge: true}]'
refuses 4 'in memory' --undo-on-failure m.yaml; has 100000
ends 0 ccm history
stable next.yaml
