# Enables the services that Alpine's installer enables, in the system in the working directory.
for service in boot/bootmisc boot/hostname boot/modules boot/sysctl boot/networking default/crond default/sshd; do
    [ -f "etc/init.d/${service#*/}" ] || { echo "the tarball has no service ${service#*/}" >&2; exit 1; }
    rm -f etc/runlevels/*/"${service#*/}"
    ln -s "/etc/init.d/${service#*/}" "etc/runlevels/$service"
done
# An emulated processor takes long for an RSA key.
rm -f etc/ssh/ssh_host_*
ssh-keygen -q -t ed25519 -N '' -f etc/ssh/ssh_host_ed25519_key
echo sshd_disable_keygen=yes >>etc/conf.d/sshd
