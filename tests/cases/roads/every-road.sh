# One repository reaches a machine on every road, as nas.yaml and as a folder. It names files in each form of forms.txt.
# Right: content, owners and modes are the same, and commands start where they do with --host.
# Where ccm cannot know which file to send, the error names the file, and nothing changes, since no earlier command may build it.
# Tier: slow
. "$LIB/roads.sh"
. "$LIB/mesh.sh"
. "$LIB/ssh.sh"
SETUP='umount /srv' target nas 2201; installed; server; hostname nas
ln -s "$(command -v age)" /opt/box/
busybox_system disk; mkdir disk/{srv,opt}; cp /etc/{passwd,group} disk/etc/
echo '{manifests: [obj://FLEET/nas], report: kv://FLEET_STATUS}' >agent.yaml

mkdir -p repo/roles/tree/files/{empty,private} repo/forms
(cd repo/roles/tree && echo a | tee files/{public,key,run,private/a} && chmod 600 files/key && chmod 700 files/private && chmod 755 files/run) >/dev/null
printf '#!/bin/sh\necho done >/srv/script; chmod 644 /srv/script\n' >repo/roles/tree/setup.sh; chmod 755 repo/roles/tree/setup.sh
manifest repo/roles/tree/manifest.yaml <<'END'
- file: [/srv/tree: {ensure: directory, source: files, recurse: true, owner: daemon, group: adm}]
- exec: [./setup.sh: {}, pwd >/opt/role: {provider: shell}]
END
add nas <<'END'
- apply: [../../forms/all.yaml: {}, ../../roles/tree: {}]
- exec: [pwd >/opt/top: {provider: shell}]
END
sed 's,\.\./\.\./,,g' repo/hosts/nas/manifest.yaml >repo/nas.yaml

# forms PATTERN: writes forms/all.yaml with those rows. Each has its own folder, so that no row sends the file of another.
forms() {
    local number language code name
    grep -n . "$DATA/forms.txt" | grep -E "$1" | while IFS=': ' read -r number _ language code; do
        name=f$number; code=${code//@/$name}
        mkdir -p repo/forms/$name{,.go}; echo "text of $name" >repo/forms/$name/a.conf
        case $language in
            source) echo "- file: [/srv/$name: {ensure: present, source: \"$code\"}]" ;;
            expr) echo "- file: [/srv/$name: {ensure: present, content: \"{{ $code }}\"}]" ;;
            jet) echo "$code" >repo/forms/$name.jet; echo "- file: [/srv/$name: {ensure: present, content: \"{{ jet('$name.jet') }}\"}]" ;;
            go) echo "$code" >repo/forms/$name.go/out; echo "- scaffold: [/srv/$name: {ensure: present, engine: go, source: $name.go}]" ;;
        esac
    done | manifest repo/forms/all.yaml
    echo 'data: {name: a.conf, enabled: true}' >>repo/forms/all.yaml
}
by_agent() {
    ccm mesh publish FLEET --mesh repo/mesh.yaml --key key || return
    rm -rf /var/lib/ccm/source
    ccm agent --config agent.yaml & local agent=$!
    ccm mesh publish FLEET --mesh repo/mesh.yaml --key key --wait 4m; local code=$?
    kill $agent; wait $agent; return $code
}
# by ROAD: applies $top to an empty /srv.
by() {
    rm -rf {,disk}/srv/* /opt/{top,role}
    echo "machines: {nas: {manifest: $top}}" >repo/mesh.yaml
    case $1 in
        local) ccm apply repo/$top ;;
        root) ccm apply --root disk repo/$top && cp -a disk/srv/* /srv ;;
        mesh) ccm mesh apply --mesh repo/mesh.yaml ;;
        mesh-root) ccm mesh apply --mesh repo/mesh.yaml --root disk --node nas && cp -a disk/srv/* /srv ;;
        host) ccm apply --host nas repo/$top ;;
        tarball) tar czf repo.tgz repo && ccm apply repo.tgz --manifest $top ;;
        bundle) ccm bundle create repo/$top -o stick.ccm --key key && ccm apply stick.ccm ;;
        bundle-root) ccm apply --root disk stick.ccm && cp -a disk/srv/* /srv ;;
        bundle-host) ccm apply --host nas stick.ccm ;;
        push) ccm mesh push --mesh repo/mesh.yaml ;;
        publish) by_agent ;;
    esac
}
state() { find /srv -mindepth 1 -printf '%p %y %m %u %g\n' -type f -exec md5sum {} + | sort; }
starts() { basename -a "$(cat /opt/top)" "$(cat /opt/role)" | xargs; }

forms :sent
for top in hosts/nas nas.yaml; do
    ends 0 by local; has_text /srv/mail "$NAS"; state >wanted
    is "$(grep -c ^sent "$DATA/forms.txt")" "$(grep -rlE '^(text of|true)' /srv | wc -l)"
    unset of_host
    for road in root mesh mesh-root host tarball bundle bundle-root bundle-host push publish; do
        echo "$top by $road" >&2
        ends 0 by $road
        state | diff wanted - >differences || fail "$top by $road: $(cat differences)"
        [[ $road = *root || $road = mesh ]] || is "${of_host:=$(starts)}" "$(starts)"
    done
done
exits 1 grep -rl lantern stick.ccm store /var/lib/ccm || fail "a secret is stored in the clear"

while IFS=: read -r -u 3 number _; do
    forms "^$number:"; ends 0 by local
    for road in host bundle push publish; do
        echo "row $number by $road" >&2
        ends 1 by $road
        grep -q "forms/f$number/a.conf" out.txt || fail "row $number by $road: $(cat out.txt)"
        is '' "$(ls /srv)"
    done
done 3< <(grep -n ^error "$DATA/forms.txt")
