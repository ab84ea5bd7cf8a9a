# On a card whose programs cannot run, the user enables, disables, masks and unmasks each unit of this machine, and some odd ones.
# Right: after each step the links are those that `systemctl --root` makes, and a second run changes nothing.
# Evidence: systemd.unit(5), "[Install] Section Options"
# Tier: slow
need systemctl
units=disk/usr/lib/systemd/system local=disk/etc/systemd/system
mkdir -p disk/{dev,proc,run,sys,tmp,opt,usr/bin,usr/lib/systemd} $local && ln -s usr/bin usr/lib disk/
echo 'root:x:0:0::/root:/bin/sh' >disk/etc/passwd && echo 'root:x:0:' >disk/etc/group
printf '\177ELF\0' | install /dev/stdin disk/usr/bin/systemctl
cp -a /lib/systemd/system $units
unit() { mkdir -p "$(dirname "$1")"; printf '%s\n' '[Service]' ExecStart=/bin/true '[Install]' "${@:2}" >"$1"; }
unit $units/many.service 'WantedBy=a.target "b.target" \' ' c.target' RequiredBy=d.service 'Alias=x.service y.service'
unit $units/ring.service WantedBy=a.target 'Also=round.service gone.service'
unit $units/round.service WantedBy=b.target Also=ring.service
unit $units/only-also.service Also=many.service
unit $units/only-alias.service Alias=other-name.service
unit $units/moved.service WantedBy=a.target && unit $local/moved.service.d/new.conf WantedBy= WantedBy=b.target
unit $units/hidden.service WantedBy=a.target && unit $local/hidden.service WantedBy=b.target
unit $units/a-b@.service 'WantedBy=%p-%i.target %j.target pair@%i.target' Alias=twin@.service
unit $units/first@.service WantedBy=a.target DefaultInstance=one
unit $units/shipped.service WantedBy=a.target && mkdir $units/a.target.wants && ln -s ../shipped.service $units/a.target.wants/
unit $units/real.service WantedBy=a.target && ln -s real.service $units/nickname.service
cp -a disk model

links() { find $1/etc -type l -printf '%P %l\n' -o -name '*.wants' -printf '%P\n' | sed 's| /usr/| /|' | sort; }
# step VERB PROPERTIES UNIT...
step() {
    { echo '- service:'; printf "    - '%s': {ensure: unmanaged, $2}\n" "${@:3}"; } | manifest
    applies --root disk m.yaml
    systemctl -q --root "$PWD/model" $1 "${@:3}" 2>/dev/null
    # systemctl 252 leaves the alias of a disabled instance behind.
    [ $1 = enable ] || rm -f model/etc/systemd/system/twin@x.service
    diff <(links model) <(links disk) >diff.txt || fail "$1 $3: $(cat diff.txt)"
}
names=$(find $units -maxdepth 1 -type f -exec grep -lE '^(WantedBy|RequiredBy|Alias|Also)=' {} + | sed 's|.*/||; s|@\.|@x.|')
count=0
for name in $names first@.service nickname.service; do
    # Such as a timer that the vendor has enabled for one instance.
    [ "$(systemctl --root "$PWD/model" is-enabled $name)" != static ] || continue
    step enable 'enable: true' $name
    stable --root disk m.yaml
    step disable 'enable: false' $name
    count=$((count + 1))
done
[ $count -gt 30 ] || fail "only $count units were compared"
visible=$(grep -v hidden <<<"$names")
step mask 'mask: true' $visible
stable --root disk m.yaml
step unmask 'mask: false' $visible

# What systemctl calls static cannot be disabled.
find $units -maxdepth 1 -type f ! -name '*@.*' -printf '%f\n' | sort >all.txt
{ echo '- service:'; sed "s/.*/    - '&': {enable: false}/" all.txt; } | manifest
ccm apply --noop --root disk m.yaml 2>&1 | sed -nE 's/.*service ([^ ]+) is static.*/\1/p' | sort -u >ours.txt
xargs -d '\n' systemctl --root "$PWD/model" is-enabled -- <all.txt | paste all.txt - | sed -n 's/\tstatic$//p' >theirs.txt
[ -s theirs.txt ] && diff theirs.txt ours.txt >diff.txt || fail "static units: $(cat diff.txt)"
