# A trial over ssh adds a line with a misspelt label to fstab with `line`. systemd's next boot would stop before sshd.
# Right: the trial fails, and fstab is as before.
. "$LIB/login.sh"
server 192.0.2.2; touch /etc/fstab
manifest <<'END'
- line:
    - /etc/fstab: {line: "LABEL=dtaa /data ext4 defaults 0 2"}
END
ends 4 ccm apply --host gate --sudo --confirm-within 10m m.yaml
grep -q /etc/fstab out.txt || fail "the error does not name the file"
! grep -q dtaa /etc/fstab || fail "the line was written"
