# opkg and apk accept our package on common routers, and it has the binary for that processor.
. "$DATA/lib.sh"
for router in aarch64_cortex-a53:aarch64 aarch64_cortex-a72:aarch64 aarch64_generic:aarch64 arm_cortex-a7_neon-vfpv4:armv7 \
    arm_cortex-a9_vfpv3-d16:armv7 arm_cortex-a15_neon-vfpv4:armv7 arm_cortex-a9:armv5te arm_xscale:armv5te mips_24kc:mips \
    mipsel_24kc:mipsel mipsel_74kc:mipsel riscv64_generic:riscv64gc i386_pentium4:i686; do
    for manager in opkg apk; do
        with_$manager "${router%:*}"
        quietly $add /files/labels/*$ending
        grep -q "^${router#*:}-" /usr/bin/ccm || fail "$manager, $router: the binary is for $(cat /usr/bin/ccm)"
        grep -q USE_PROCD /etc/init.d/ccm-agent || fail "$manager, $router: no script for procd"
        quietly $del ccm-mini
    done
done
