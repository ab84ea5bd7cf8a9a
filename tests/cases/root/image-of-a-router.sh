# The user prepares an image of OpenWrt: /var is a link to tmp, there is no /run, and the name is in UCI.
# Right: the state goes to /etc/ccm-state, programs find /var/lock, and nothing stays in what is RAM on the router.
# Evidence: openwrt/openwrt, package/base-files/Makefile and files/etc/init.d/boot
need busybox
busybox_system disk
mkdir -p disk/{tmp,etc/config,lib/upgrade/keep.d} site /etc/choria/ccm/keys
ln -s tmp disk/var && ln -s /tmp/resolv.conf disk/etc/
echo "DISTRIB_ID='OpenWrt'" >disk/etc/openwrt_release
printf "config system\n\toption hostname 'attic'\n" >disk/etc/config/system
before=$(ls disk)
manifest site/manifest.yaml <<'EOF'
- file: [{/etc/banner: {ensure: present, content: "{{ Facts.host.info.hostname }}\n"}}]
- exec: [{lock: {provider: shell, command: "echo >/var/lock/opkg.lock && echo >/var/run/pump.pid"}}]
- hostname: [{cellar: {}}]
EOF
ccm bundle keygen -s site.key -p /etc/choria/ccm/keys/site.pub
for n in 1 2; do ccm bundle create site -o site.$n.ccm --key site.key --counter $n; done
applies --root disk site.2.ccm
grep -qx attic disk/etc/banner || fail "the name is not that of UCI"
grep -q cellar disk/etc/config/system && [ ! -e disk/etc/hostname ] || fail "the new name is not in UCI"
[ -n "$(ls disk/etc/ccm-state)" ] && grep -q ccm-state disk/lib/upgrade/keep.d/* || fail "the state is not kept"
exits 1 ccm apply --root disk site.1.ccm || fail "an older bundle is accepted"
[ -z "$(ls -A disk/tmp)" ] && [ "$(ls disk)" = "$before" ] || fail "left on the disk: $(ls -A disk disk/tmp)"
