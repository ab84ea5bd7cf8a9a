# A router has an overlay on JFFS2 and a current kernel, which empties `work` in the workdir when it mounts.
# Right: a trial's reserve is there, so that a full flash is writable after a boot.
. "$LIB/old-kernels.sh"
state_on_an_overlay
manifest <<'END'
- file:
    - /etc/motd: { content: "new\n" }
END
ends 0 on_jffs2 ccm apply --confirm-within 10m --allow-irreversible m.yaml
reserves | grep -q ^/overlay/work/work/ || fail "the workdir has no reserve: $(reserves)"
