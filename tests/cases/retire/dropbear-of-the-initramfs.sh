# A server unlocks its disk with dropbear-initramfs, and then runs only sshd. Root has a password for the console.
# The only administrator is deleted by mistake. Right: her retirement fails, and she still logs in.
. "$LIB/dropbear.sh"
need dropbear dropbearkey; server_without_logins; echo root:console | chpasswd
mkdir -p /etc/dropbear/initramfs; quietly dropbearkey -t ed25519 -f /etc/dropbear/initramfs/dropbear_ed25519_host_key
only_ann
exits 255 takes_password root console || fail "setup: sshd accepts root's password"
revision_with; ann_stays
