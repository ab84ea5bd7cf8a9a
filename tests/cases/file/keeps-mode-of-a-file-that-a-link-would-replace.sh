# The source has a symlink where the machine has a file. Right: the spared file gets no x.
mkdir d /srv/d; ln -s a d/b; echo mine >/srv/d/b
echo '- file: [/srv/d: {ensure: directory, source: d, recurse: true, replace: false, mode: "0644"}]' | manifest
applies; has_modes 644 /srv/d/b
