# The configuration of the real sshd on a cloud image.
. "$LIB/slips.sh"
need sshd ssh-keygen
main=/etc/ssh/sshd_config no='PasswordAuthentication no' yes='PasswordAuthentication yes'
cloud=$main.d/50-cloud-init.conf
mkdir -p /run/sshd; quietly ssh-keygen -t ed25519 -N '' -f key
# site RESOURCE...: a strict manifest for a fresh image, in which cloud-init has allowed passwords.
site() {
    rm -rf $main.d; mkdir $main.d; echo "Include $main.d/*.conf" >$main; echo "$yes" >$cloud
    printf -- '- %s\n' "$@" | manifest; echo '  strict: true' >>m.yaml
}
# writes PATH TEXT [PROPERTIES]: prints a `file` resource.
writes() { echo "file: [$1: {ensure: present, content: \"$2\\n\"${3:+, $3}}]"; }
uses() { sshd -T -h "$PWD/key" | grep -qix "$1" || fail "sshd lacks '$1' after: $(cat m.yaml)"; }
# warnings COUNT TEXT: a dry run and two runs each give that many warnings with this text.
warnings() {
    for flag in --noop --diff --diff; do
        applies $flag m.yaml
        [ "$(grep level=WARN out.txt | grep -cF "$2")" = "$1" ] || fail "not $1 warnings with $flag: $(cat m.yaml; grep WARN out.txt)"
    done
}
