# A drop-in of sudo can be written by its group.
# Right: the run fails exactly if sudo skips the file, which it does unless the group is root.
need sudo visudo runuser; useradd ann
rule() { manifest <<<"- file: [/etc/sudoers.d/ann: {content: \"ann ALL=NOPASSWD: ALL\\n\", group: $1, mode: '$2'}]"; }
may_sudo() { runuser -u ann -- sudo -n true 2>/dev/null; }
rule adm 0660; refuses 4 'a group other than root'; exits 1 may_sudo || fail "sudo reads the file"
rule adm 0640; applies; may_sudo || fail "sudo skips a file that a group can read"
rule root 0660; applies; may_sudo || fail "sudo skips a file of the group root"
