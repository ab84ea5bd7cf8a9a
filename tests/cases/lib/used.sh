# A machine with a past, and a comparison that notices each change to it.
. "$LIB/package-mirror.sh"
need python3 crontab ssh-keygen useradd pivot_root

# used_machine: gives this machine its past. Its mirror is alive until `unplug`.
used_machine() {
    mkdir /case/past && cd /case/past || exit
    used_packages; used_accounts; used_files
    cd /case || exit
}
# The lists know all packages of the mirror. `editor` has an edited configuration file, `kernel` is held, and nothing needs `orphan`.
# The mirror has newer versions of the first two.
used_packages() {
    local name number
    manager=apt; empty_apt; use_mirror
    mkdir -p editor/{etc,DEBIAN}; echo /etc/editor.conf >editor/DEBIAN/conffiles
    for number in 1 2; do echo "default $number" >editor/etc/editor.conf; pack main editor $number; build main kernel $number; done
    for name in orphan less curl mdadm; do build main "$name" 1; done
    quietly dpkg -i /srv/main/{editor,kernel,orphan,less}_1-1_all.deb
    echo 'kernel hold' | dpkg --set-selections
    printf 'Package: orphan\nArchitecture: %s\nAuto-Installed: 1\n' "$(dpkg --print-architecture)" >/var/lib/apt/extended_states
    echo edited >/etc/editor.conf
    plug
}
# ann has a password, a group, a key, private folders and dotfiles. Her last key has no newline. Both she and root have a crontab.
used_accounts() {
    groupadd -g 4400 team
    useradd -m -u 4401 -G team -c 'Ann Old' -s /bin/sh -p '$6$salt$old' ann
    ssh-keygen -q -t ed25519 -N '' -C laptop -f /case/old-key
    mkdir -m 700 ~ann/{.ssh,.gnupg,.config}
    printf '# laptop\n%s' "$(cat /case/old-key.pub)" >~ann/.ssh/authorized_keys
    echo secret | tee ~ann/{.gnupg/trustdb.gpg,.gnupg/gpg.conf,.config/token,.netrc} >/dev/null
    chmod 600 ~ann/{.ssh/*,.gnupg/*,.config/*,.netrc}
    echo 'alias old=true' >~ann/.bashrc; echo 'set old' >~ann/.vimrc; ln -s .vimrc ~ann/.exrc
    chown -hR ann: ~ann; chmod 750 ~ann; chmod 700 /root
    printf '%s\n' MAILTO=ann '30 2 * * * /usr/local/bin/backup' '0 5 * * 0 /usr/local/bin/report' | quietly crontab -
    echo '@daily ./sync' | quietly crontab -u ann -
}
# Edited system files, a private, a sticky and a setgid directory, and a /tmp of 8 MiB that is in use.
used_files() {
    rm -f /etc/{hosts,motd}
    printf '127.0.0.1 localhost %s\n# the printer\n10.0.0.9\tprinter' "$(hostname)" >/etc/hosts
    echo 'Old news' >/etc/motd; chgrp team /etc/motd; chmod 664 /etc/motd
    printf '%s\n' GRUB_TIMEOUT=2 '#GRUB_CMDLINE_LINUX_DEFAULT="quiet"' 'GRUB_CMDLINE_LINUX_DEFAULT="quiet splash audit=0"' \
        'GRUB_CMDLINE_LINUX="console=ttyS0"' >/etc/default/grub
    install -d -m 700 /srv/private; install -d -m 1777 /srv/drop; install -d -m 2770 -g team /srv/sites
    install -m 600 -o ann /dev/stdin /srv/drop/notes <<<notes; install -m 600 /dev/stdin /srv/private/key <<<secret
    quietly mount -t tmpfs -o size=8m none /tmp
    install -d -m 700 -o ann /tmp/session; install -m 600 -o ann /dev/stdin /tmp/session/draft <<<draft
}

# overlay NAME: mounts a copy of the machine at /case/copies/NAME/root. Its relative paths hide from ccm that the copy is in RAM.
overlay() {
    local copy=/case/copies/$1
    mkdir -m 755 "$copy" "$copy"/{upper,work,root}
    (cd "$copy" && mount -t overlay -o "lowerdir=$BEFORE,upperdir=upper,workdir=work" overlay root) || { echo "needs overlayfs"; exit 77; }
}
BEFORE=/case/copies/before
# watch: the case goes on in a copy of the machine, with an empty /run, until `changed_only`. $BEFORE is the machine as it was.
# Only /case, /dev, /proc, /run and /sys are not compared.
watch() {
    local root=/case/copies/machine/root folder
    mkdir -p /case/copies; mount -t tmpfs none /case/copies; mkdir $BEFORE /case/copies/tmp
    mount --bind / $BEFORE; mount --bind /tmp /case/copies/tmp
    overlay machine; mount --bind $root $root; mount --make-unbindable $root
    for folder in /proc /sys /dev /checkout /case; do quietly mount --rbind $folder $root$folder; done
    mount -t tmpfs -o size=8m none $root/tmp; cp -a /tmp/. $root/tmp
    # The runner mounts the tools that were built for the tests.
    while read -r folder; do ! mountpoint -q "$folder" || quietly mount --bind "$folder" "$root$folder"; done <<<"${PATH//:/$'\n'}"
    mount -t tmpfs -o mode=755 none $root/run; mkdir -m 700 $root/run/outside
    quietly pivot_root $root $root/run/outside
    mount --make-private /; cd "$PWD" || exit
    allowed=() is_watched=1
}
# watch_disk FOLDER: as `watch`, and a second copy of the machine is mounted there as a disk.
watch_disk() { mkdir -p "$1"; watch; overlay disk; disk=$1; mount --bind /case/copies/disk/root "$disk"; }
# differences: prints a line for each difference: added, removed, type, content, target, mode, owner or attributes, and the path.
differences() {
    local compare=(python3 -BIS "$LIB/changes.py")
    "${compare[@]}" $BEFORE / /case/copies/machine/upper && "${compare[@]}" /case/copies/tmp /tmp /tmp /tmp &&
        { [ -z "$disk" ] || "${compare[@]}" $BEFORE "$disk" /case/copies/disk/upper "$disk"; } || echo 'failed comparison'
}
# edited FILE LINE...: the file has lost exactly the lines that start with -, and gained those with +. `changed_only` allows that.
edited() {
    local got; got=$(diff --unchanged-line-format= --old-line-format=$'-%l\n' --new-line-format=$'+%l\n' <(awk 1 "$BEFORE${1#"$disk"}") "$1")
    [ "$got" = "$(printf '%s\n' "${@:2}")" ] || fail "$about: $1 has the changes '$got'"
    allowed+=("content $1")
}
# strays PATTERN...: prints the changes that match none of these patterns of the shell.
strays() {
    local change pattern
    differences | while read -r change; do
        # shellcheck disable=SC2053
        for pattern in "$@" "${allowed[@]}"; do [[ $change != $pattern ]] || continue 2; done
        echo "$change"
    done
}
# changed_only PATTERN...: all else must be as before. Then the copy is dropped, and the case is back on the used machine.
changed_only() {
    local found; found=$(strays "$@")
    [ -z "$found" ] || fail "$about: stray changes: $found"
    quietly pivot_root /run/outside /run/outside/case/copies/machine/root
    cd /case && quietly umount -l /case/copies
    disk='' is_watched=''
}
# The record of due refreshes, which a run with `subscribe` leaves.
PENDING='added /var/lib/ccm?(/pending)'
# What apt and dpkg write for themselves, when they fetch lists and when they change packages.
APT_FILES=('@(added|content|removed) /var/@(lib/apt|cache/apt|lib/dpkg|log/apt)/*' '@(added|content) /var/log/dpkg.log' 'mode /var/log/apt/*'
    '@(added|content) /var/lib/ccm?(/package-lists-fetched)')
