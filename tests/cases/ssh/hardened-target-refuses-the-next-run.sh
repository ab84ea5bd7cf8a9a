# A trial makes /tmp noexec with --sudo, as hardening guides ask. On Debian, /run is noexec already.
# Right: it is confirmed, and later runs, trials and undos work from one copy on the disk that only root can use.
# Tier: system
. "$LIB/ssh.sh"
need sudo systemctl pgrep
echo '127.0.0.1 gate' >>/etc/hosts
SETUP='mount -o remount,noexec /run; mkdir -p /dev/shm; mount -t tmpfs -o noexec none /dev/shm' target gate 2201
useradd -m -s /bin/sh -p '*' ann; install -D -o ann ~/.ssh/id_ed25519.pub ~ann/.ssh/authorized_keys; ln -s /usr/bin/{sudo,mount} /opt/box/
printf '%s\n' 'Defaults secure_path=/opt/box, !fqdn, !pam_session' 'ann ALL=(ALL) NOPASSWD: ALL' >/etc/sudoers
there=(--host ann@gate --sudo) folder=/var/lib/ccm-0
echo 'none /tmp tmpfs defaults 0 0' >/etc/fstab
manifest <<<'- mount: [/tmp: {device: none, fstype: tmpfs, options: "nodev,nosuid,noexec"}]'

on gate mount -o remount,size=1m /tmp
one_line 1 'too little free space' "${there[@]}" m.yaml; [ ! -e $folder ] || fail "a full /tmp leads to the disk"
on gate mount -o remount,size=200m /tmp

install -D /bin/true $folder/0123/ccm
applies "${there[@]}" --confirm-within 10m m.yaml
stable "${there[@]}" m.yaml
has_modes 700 $folder; copy=$(find $folder -type f); ends 0 "$copy" --version
one_line 1 'only root can use' --host ann@gate m.yaml

# A power cut has emptied the copy.
: >"$copy"; touch -d yesterday "$copy"; stable "${there[@]}" m.yaml

# opens TEXT: starts a trial whose own confirmation waits for the file go.
printf '#!/bin/sh\ncase "$*" in *"-S none"*) : >open; until [ -e go ]; do sleep 0.1; done; esac\nexec ssh "$@"\n' >via; chmod +x via
opens() {
    rm -f open go; manifest <<<"- file: [/etc/gate.conf: {ensure: present, content: $1}]"
    ccm apply "${there[@]}" --ssh ./via --confirm-within 10m m.yaml >trial.txt 2>&1 &
    within 60 test -e open || fail "no trial: $(tail -1 trial.txt)"
}
opens kept; ends 0 ccm confirm "${there[@]}"; touch go; ends 0 wait $!; has_text /etc/gate.conf kept
ends 0 ccm undo "${there[@]}"; [ ! -e /etc/gate.conf ] || fail "the run is not undone"

# The upload of another version removes the copy during a trial, and then the power fails.
opens lost; kill -KILL "$(pgrep -nf 'undo --watch')"; on gate rm -r "$copy" /run/ccm-trial
ends 0 on gate sh -c "$(sed -n 's/^ExecStart=//p' /etc/systemd/system/ccm-undo.service)"
[ ! -e /etc/gate.conf ] || fail "the boot has not undone the trial"
touch go; ends 4 wait $!
