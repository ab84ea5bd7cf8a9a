# A site that copies its folder `overlay` to /out, and the roads on which it travels.
. "$LIB/local-sshd.sh"
mkdir -p site/overlay/etc /etc/choria/ccm/keys; echo hello >site/overlay/etc/motd
manifest site/manifest.yaml <<<'- file: [/out: {ensure: directory, source: overlay, recurse: true}]'
quietly ccm bundle keygen -s site.key -p /etc/choria/ccm/keys/site.pub
# with_links: adds relative, absolute and dangling symlinks, and one to a folder.
with_links() {
    (cd site/overlay/etc && mkdir available enabled && echo on >available/app && ln -s ../available/app enabled/app &&
        ln -s /run/resolv.conf resolv.conf && ln -s /dev/null getty.service && ln -s available spare) || fail "setup: no links"
}
# also RESOURCE...: adds resources to the manifest.
also() { printf '    - %s\n' "$@" >>site/manifest.yaml; }
listing() { (cd "$1" && find . -mindepth 1 -printf '%p %y %m %l\n' -type f -exec cksum {} + | sort); }
same_tree() { diff <(listing site/overlay) <(listing /out) >diff.txt || fail "${road:-the copy} differs: $(grep -m2 '^[<>]' diff.txt)"; }
says() { grep -qE -- "$1" out.txt || fail "${road:-the output} lacks '$1': $(tail -n 2 out.txt)"; }

# send ROAD [FLAG...]: packs and applies the site, or the manifest in $TOP.
send() {
    case $1 in
        folder) ccm apply "${TOP:-site}" "${@:2}" ;;
        tarball) tar czf site.tgz site && ccm apply site.tgz ${TOP:+--manifest "$TOP"} "${@:2}" ;;
        bundle) ccm bundle create "${TOP:-site}" -o site.ccm --key site.key && ccm apply site.ccm "${@:2}" ;;
        ssh) [ -e /etc/ssh/box ] || server; ccm apply --host box "${TOP:-site}" "${@:2}" ;;
    esac
}
# arrives ROAD: the site is applied, and a second run changes nothing.
arrives() {
    local road=$1
    ends 0 send "$1"; ends 0 send "$1"; says 'Changed Resources: *0$'
}
