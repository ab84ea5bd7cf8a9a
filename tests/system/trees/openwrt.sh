# OpenWrt, from its rootfs tarball for x86-64. Its first boot makes a LAN and a WAN of the first two cards.
modules bridge 8021q nft_chain_nat nft_ct nft_fib_inet nft_limit nft_log nft_masq nft_nat nft_redir nft_reject_inet
[ ! -e usr/bin/wg ] || modules wireguard
cp tree/key.pub etc/dropbear/authorized_keys
printf '%s\n' '#!/bin/sh' 'touch /tmp/booted' >etc/rc.d/S99zzz
chmod +x etc/rc.d/S99zzz
