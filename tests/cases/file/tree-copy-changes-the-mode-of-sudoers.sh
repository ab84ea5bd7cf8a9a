# A folder from git, whose files have 0644, is copied over /etc. A file of sudo has 0440 there.
# Right: it keeps that mode, and `visudo -c` passes.
need visudo; mkdir -p tree/sudoers.d; echo 'root ALL=(ALL) /bin/ls' >tree/sudoers.d/ops; install -m 440 tree/sudoers.d/ops /etc/sudoers.d/
manifest <<<'- file: [/etc: {ensure: directory, source: tree, recurse: true}]'
echo "root ALL=(ALL) /bin/cat" >>tree/sudoers.d/ops
applies; ends 0 cmp {tree,/etc}/sudoers.d/ops; has_modes 440 /etc/sudoers.d/ops; ends 0 visudo -c
chmod 400 /etc/sudoers.d/ops; stable; has_modes 400 /etc/sudoers.d/ops
