# A trial over ssh adds right lines to fstab. None has a device that exists now, and none stops a boot.
# Right: the trial is kept.
# Tier: slow
. "$LIB/ssh.sh"
need systemctl
target gate 2201; installed
: >/etc/fstab
manifest <<'END'
- file: [/etc/crypttab: {ensure: present, content: "swap /swap.img /dev/urandom swap\n"}]
- line:
    name: "{{ Item }}"
    path: /etc/fstab
    line: "{{ Item }}"
    each:
      - /dev/root / auto defaults,noatime 1 1
      - tmpfs /var/log tmpfs size=20m 0 0
      - nas:/media /media/nas nfs defaults 0 0
      - LABEL=stick /media/stick vfat nofail 0 0
      - LABEL=backup /media/backup ext4 x-systemd.automount 0 0
      - LABEL=iscsi /media/iscsi ext4 _netdev 0 0
      - /dev/mapper/swap none swap sw 0 0
END
applies --host gate --confirm-within 10m m.yaml
[ "$(wc -l </etc/fstab)" = 7 ] || fail "fstab has: $(cat /etc/fstab)"
