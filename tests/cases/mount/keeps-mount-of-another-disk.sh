# A disk with ext4 replaces one with btrfs. Another entry gets `options: defaults`.
# Right: the old options are gone.
printf '%s\n' 'LABEL=old /srv/data btrfs subvol=@data,compress=zstd 0 0' 'LABEL=logs /srv/logs ext4 noatime,nofail 0 2' >/etc/fstab
manifest <<<'- mount: [/srv/data: {ensure: present, device: LABEL=new}, /srv/logs: {ensure: present, device: LABEL=logs, options: defaults}]'
applies; grep -q LABEL=new /etc/fstab && ! grep -E 'btrfs|subvol|compress|noatime|nofail' /etc/fstab || fail "an old field stays"
