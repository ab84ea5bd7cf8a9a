# A user writes {{ Data.disk }} inside the command of succeeds(), as in the line above it. The disk has data.
# Right: the run fails, shows those braces, and does not format the disk.
need mkfs.ext4 blkid
truncate -s 8M /srv/disk; quietly mkfs.ext4 -q -L photos /srv/disk
manifest <<'END'
- exec:
    - "mkfs.ext4 -q {{ Data.disk }}":
        control:
          unless: succeeds('blkid {{ Data.disk }}')
END
echo 'data: {disk: /srv/disk}' >>m.yaml
ccm apply m.yaml >out.txt 2>&1; code=$?
blkid -p /srv/disk | grep -q photos || fail "the disk was formatted again"
[ $code = 4 ] && grep -qF Data.disk out.txt || fail "exit $code: $(cat out.txt)"
ends 1 ccm check m.yaml
