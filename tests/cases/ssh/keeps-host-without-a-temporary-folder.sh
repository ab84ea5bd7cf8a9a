# A target with a current kernel has its own ccm, and no writable folder for temporary files.
# Right: `ccm facts --host` works, since the request is only in memory.
. "$LIB/old-kernels.sh"
cat >/opt/read-only <<'END'
for folder in /tmp /var/tmp /run /dev /; do mount --bind $folder $folder && mount -o remount,bind,ro $folder || exit; done
exec "$@"
END
login_with unshare --mount sh /opt/read-only
ends 0 ccm facts --host router --ssh ./ssh host.info.os
grep -q linux out.txt || fail "no facts: $(cat out.txt)"
