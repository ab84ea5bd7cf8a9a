# One image gets two signed bundles, and another only the second, which has no `absent`.
# Right: both images have the same /etc: the job, line, link, block, parameter and key of the first bundle are gone.
. "$LIB/retire.sh"
. "$LIB/local-sshd.sh"
need ssh-keygen
ends 0 ccm bundle keygen -s site.key -p site.pub; mkdir site; new_key blog; new_key shop
for image in old new; do
    mkdir -p $image/{etc/{cron.d,sysctl.d},usr/sbin,root}; chmod 700 $image/root; cp /bin/true $image/usr/sbin/cron
    echo 'root:x:0:0::/root:/bin/sh' >$image/etc/passwd; echo 'root:x:0:' >$image/etc/group
    echo '127.0.0.1 localhost' >$image/etc/hosts; echo 'umask 022' >$image/etc/profile
done
release() {
    TO=site/manifest.yaml revision <<'END'
- cron: ["{{ Key }}": {each: "{{ Data.apps }}", schedule: "@daily", command: /bin/true}]
- line: ["host {{ Key }}": {each: "{{ Data.apps }}", path: /etc/hosts, line: "127.0.0.2 {{ Key }}"}]
- link: ["/etc/{{ Key }}": {each: "{{ Data.apps }}", target: /srv}]
- file: [/etc/profile: {each: "{{ Data.apps }}", alias: "{{ Key }}", into: block, content: "export {{ Key }}=1\n"}]
- sysctl: ["net.ipv4.conf.{{ Key }}.forwarding": {each: "{{ Data.apps }}", value: "1"}]
- user: [root: {authorized_keys: "{{ values(Data.apps) }}"}]
END
    { echo 'data:'; echo '  apps:'; for app in "${@:2}"; do echo "    $app: $(cat $app.pub)"; done; } >>site/manifest.yaml
    ends 0 ccm bundle create site -o $1.ccm --key site.key --name lora --counter $1
}
release 1 blog shop; release 2 blog
applies --root old --key site.pub 1.ccm
[ "$(grep -rl shop old/etc | wc -l)" -ge 3 ] || fail "setup: the first bundle has not written shop"
for image in old new; do applies --root $image --key site.pub 2.ccm; done
for folder in etc root; do diff -r --no-dereference {old,new}/$folder >diff.txt || fail "$(head -3 diff.txt)"; done
