# A user adds to a built-in family of facts in a file.
# Right: all five families have values, with the file's fact among them.
mkdir -p /etc/choria/ccm && echo 'memory: {kind: ecc}' >/etc/choria/ccm/facts.yaml
for fact in cpu.info.0.cores host.info.os memory.virtual.total network.interfaces.0.name partition.partitions memory.kind; do ends 0 ccm facts $fact; done
has_text out.txt '"ecc"'
