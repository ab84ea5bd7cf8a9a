# A new user applies a manifest with three names of Ansible. Only `ccm check` lists all of them.
# Right: the refusal says so.
manifest <<'END'
- mount:
    - /srv/usb: { src: UUID=1234-ABCD, fstype: vfat, opts: nofail, ensure: present }
- service:
    - ssh: { enabled: true }
END
refuses 1 'ccm check'
refuses 1 'ccm check' --noop m.yaml

manifest <<<'- service: [ssh: { enabled: true }]'
refuses 1 enabled
! grep 'ccm check' out.txt || fail "the check is advised for a single mistake"
