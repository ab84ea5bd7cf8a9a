# OpenWrt's image builder installs the package, and a router that has an older ccm gets that image by sysupgrade.
# Right: the firmware's ccm runs, and later backups lack the program. A package on another firmware keeps its program.
package=/checkout/cross/package list=/lib/upgrade/keep.d/ccm
# installs ROOT VERSION
installs() {
    install -D -m 644 $package/keep "$1$list"
    for file in /usr/bin/ccm /etc/init.d/ccm-agent; do echo "$2" | install -D /dev/stdin "$1$file"; done
    quietly env IPKG_INSTROOT="$1" sh -c ". $package/common.sh; . $package/procd.sh; after_install"
}
keeps_only_settings() { grep -v '^#' $list | xargs >kept; has_text kept '/etc/choria/ /etc/ccm-state/ /etc/rc.d/S??ccm-agent'; }
installs '' old
grep -qx /usr/bin/ccm $list || fail "a sysupgrade would lose the program"

installs /rom new
quietly sh /rom/etc/uci-defaults/10-ccm
has_text /usr/bin/ccm new
has_text /etc/init.d/ccm-agent new
keeps_only_settings

installs '' newer
keeps_only_settings
quietly sh /rom/etc/uci-defaults/10-ccm
has_text /usr/bin/ccm newer
