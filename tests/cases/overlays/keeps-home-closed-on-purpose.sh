# A `file` closes /home, and an overlay for / has the same mode there.
# Right: neither the dry run nor the run refuses the copy.
mkdir -p overlay/home; chmod 750 overlay/home; chmod 755 /home
manifest <<<'- file: [/home: {ensure: directory, mode: "0750"}, /: {ensure: directory, source: overlay, recurse: true}]'
applies --noop m.yaml; applies; stable; has_modes 750 /home
