# A router with Linux 3.10 has too little flash for ccm, so its owner uses --host. That kernel lacks memfd_create.
# Right: the manifest is applied, as it is by a ccm on the router itself.
. "$LIB/old-kernels.sh"
login_with strace -f -qq -o /dev/null -e trace=memfd_create -e inject=memfd_create:error=ENOSYS
manifest <<'END'
- file:
    - /etc/motd: { content: "managed\n" }
END
applies --host router --ssh ./ssh m.yaml
grep -q managed /etc/motd || fail "nothing was applied"
