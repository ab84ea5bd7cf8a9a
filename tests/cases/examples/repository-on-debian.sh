# Follows the README of examples/repository for nas, with Debian's sshd under systemd. This machine is both sender and target.
# Right: the trial is kept, a second run changes nothing, and only the file of wpa_supplicant has the key.
# Tier: slow
. "$LIB/systemd.sh"
need age age-keygen git sshd ssh ssh-keygen
cp -r /checkout/examples/repository/. .; touch began
ends 0 ccm mesh check
ends 0 sh -ec "$(sed -n '/^```sh/,/^```/{/^```/!p}' README.md)"
ends 0 ccm mesh check
rm -rf ~/.ssh /usr/sbin/policy-rc.d; mkdir -m 700 ~/.ssh; chmod 700 ~; usermod -p '*' root
ssh-keygen -A >/dev/null; ssh-keygen -q -t ed25519 -N '' -f ~/.ssh/id_ed25519; cp ~/.ssh/id_ed25519.pub ~/.ssh/authorized_keys
printf 'Host nas\n  HostName 127.0.0.1\n  StrictHostKeyChecking accept-new\n' >~/.ssh/config
systemd_with ssh.service; power_on; systemctl start ssh; within 10 ssh -q nas true || fail "setup: no login"

ends 0 ccm mesh push --only nas --batch 1 --confirm-within 10m --debug --diff; mv out.txt first.txt
grep -q 'is kept' first.txt || fail "not kept: $(tail -2 first.txt)"
stable --host root@nas nas.yaml
quietly ccm bundle keygen -s site.key -p site.pub; ends 0 ccm bundle create nas.yaml -o nas.ccm --key site.key
ends 0 ccm check nas.ccm --key site.pub
inside /usr/sbin/sshd -T | grep -qix 'maxauthtries 6' || fail "sshd has not the setting"
key=$(age -d -i ~/.config/choria/ccm/identity secrets/common.age | cut -d "'" -f 2)
found=$(inside find /case /dev /etc /root/.config /run /srv /tmp /var -type f -newer began -exec grep -slF -- "$key" {} +)
[ "$found" = /etc/wpa_supplicant/wpa_supplicant.conf ] || fail "the key is in: $found"

# The tarball and the bundle bring the same key to a machine that decrypts it itself.
quietly git init; git add ./*.yaml data files roles secrets; git -c user.name=a -c user.email=a@b commit -qm first; git archive -o repo.tgz HEAD
mkdir -p /etc/choria/ccm; mv ~/.config/choria/ccm/identity /etc/choria/ccm
for way in 'repo.tgz --manifest nas.yaml' 'nas.ccm --key site.pub'; do
    rm "$found"; applies $way
    grep -qF -- "$key" "$found" || fail "$way has not brought the key"
done
