# Each example is applied to two copies of a machine: with the whole ccm, and with the ccm that was built for the example.
# Right: both runs change the machine, report the same, and leave the same files, with the same modes and owners.
need age age-keygen busybox nginx chronyd postfix sshd systemctl unattended-upgrade
. "$LIB/openwrt.sh"
cp -r /checkout/examples .
# The first command of the README may have run on this machine.
rm -rf /tmp/ccm-first
# These files have times or random bytes.
VARYING='\./(var/(log|cache|lib/apt)/|etc/branches/|tmp/ccm-first/reloaded|etc/.*\.db$)'
files() { find . -printf '%p %y %m %U %G %l\n' | sort; find . -type f | sort | grep -vE "$VARYING" | xargs -rd '\n' sha256sum; }
# same EXAMPLE ARGUMENT...
same() {
    for side in whole reduced; do
        [ $side = whole ] && program=ccm || program=/files/$1
        mkdir -p /run/copy/{upper,work,root}
        quietly mount -t overlay -o lowerdir=/,upperdir=/run/copy/upper,workdir=/run/copy/work overlay /run/copy/root
        ends 2 "$program" "${@:2}" --root /run/copy/root --detailed-exitcodes --no-sync
        { grep 'Resources:' out.txt; (cd /run/copy/upper && files); } >$side.txt
        umount /run/copy/root; rm -rf /run/copy
    done
    "/files/$1" --version | grep -q reduced || fail "$1: not reduced"
    diff whole.txt reduced.txt || fail "$1 differs"
    echo "$1: the same, $(grep -o 'Changed.*' whole.txt)"; echo "$1" >>tested
}
ssh-keygen -A >/dev/null; mkdir -p ~/.ssh; cp /etc/ssh/ssh_host_ed25519_key.pub ~/.ssh/authorized_keys
same early apply examples/early/early.yaml
for example in first clock nginx roles; do same $example apply examples/$example; done

echo 'machines: {gw: {address: 127.0.0.1, modules: [ssh]}}' >mesh.yaml
same mesh mesh apply --node gw --modules examples/mesh/modules

mkdir -p /boot/firmware; echo dtparam=audio=on >/boot/firmware/config.txt; echo root=/dev/sda2 >/boot/firmware/cmdline.txt
printf '%s\n' '/dev/sda1 /boot/firmware vfat defaults 0 2' '/dev/sda2 / ext4 defaults 0 1' >/etc/fstab
echo 'data: {read_only: true}' >data.yaml
same raspberry-pi apply --hiera data.yaml examples/raspberry-pi

arch=$(dpkg --print-architecture); tarball=hello-1.2.0-linux-$arch.tar.gz
install -D /bin/true hello/bin/hello; tar czf "$tarball" hello; busybox httpd -p 127.0.0.1:8080; listens 8080
echo "data: {downloads: 'http://127.0.0.1:8080', checksums: {'1.2.0': {$arch: '$(sha256sum <"$tarball" | cut -c-64)'}}}" >data.yaml
same release apply --hiera data.yaml examples/release

quietly age-keygen -o identity; export CCM_IDENTITY=$PWD/identity
echo 'data: {wifi_key: key-of-the-house}' | age -e -i identity >examples/repository/secrets/common.age
same repository apply examples/repository/nas.yaml

quietly ccm bundle keygen -s site.key -p examples/stick/site.pub
install "$(command -v ccm)" /usr/sbin/ccm; install /bin/true /lib/systemd/systemd-udevd
same stick apply examples/stick

cp -r /files/packages /packages; rm -rf /etc/apt/sources.list.d/*; echo 'deb [trusted=yes] file:/packages ./' >/etc/apt/sources.list
quietly apt-get update
same site apply examples/site

router; lan; script firewall 19; touch /etc/config/{firewall,wireless}
echo 'data: {key: key-of-the-guests}' >data.yaml
same guest-network apply --hiera data.yaml examples/guest-network

untested=$(grep -l '^ccm:' examples/*/*.yaml | cut -d/ -f2 | grep -vxFf tested)
[ -z "$untested" ] || fail "no test for $untested"
