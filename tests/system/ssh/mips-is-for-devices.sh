# A router with big-endian MIPS has a ccm without the commands of a workstation.
# Right: it applies a bundle with links, and is a target of --host and capture. Each missing command says where to run it.
. "$LIB/ssh.sh"
need sshd ssh systemctl qemu-mips-static
ends 0 dpkg -i /files/ccm-binaries_*_all.deb
binary=/usr/share/ccm/binaries/ccm-$(ccm --version)-mips-unknown-linux-musl
[ -e "$binary" ] || binary=${binary/\/ccm-/\/ccm-mini-}
router() { qemu-mips-static "$binary" "$@"; }

mkdir -p site/overlay /etc/choria/ccm/keys; echo hello >site/overlay/motd; ln -s motd site/overlay/issue
manifest site/manifest.yaml <<<'- file: [/srv/tree: {ensure: directory, source: overlay, recurse: true}]'
quietly ccm bundle keygen -s site.key -p /etc/choria/ccm/keys/site.pub
quietly ccm bundle create site -o site.ccm --key site.key
ends 0 router apply site.ccm
[ "$(readlink /srv/tree/issue)" = motd ] || fail "the link has not arrived"
has_text /srv/tree/issue hello

for command in 'apply --host gate site' 'mesh push' 'check --since site site' 'capture -o captured /srv/tree' 'capture --host gate -o captured /srv/tree'; do
    read -ra words <<<"$command"
    ends 1 router "${words[@]}"; says 'on a workstation'
done

target mips 2201
unset CCM_BINARIES
# The shell of BusyBox would prefer its own uname.
cp --remove-destination /bin/dash /opt/box/sh
echo "mips $(command -v qemu-mips-static) $binary" >/opt/processor
ln -sf /run/uname /opt/box/uname; usermod -s "$DATA/emulated-login" root
applies --host mips site
on mips cmp "$(copies mips)" "$binary" || fail "the router has not got $binary"
ends 0 ccm capture --host mips -o captured /srv/tree
rm -r /srv/tree; applies captured
has_text /srv/tree/issue hello
