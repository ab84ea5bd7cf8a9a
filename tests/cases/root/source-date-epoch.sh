# An image is built with SOURCE_DATE_EPOCH, and with values that are no time.
# Right: commands see the variable, but only with --root. A wrong value is refused before any change. A journal gets a warning.
need busybox
busybox_system disk
manifest <<<'- exec: [env >/etc/seen: {provider: shell}]'
for value in yesterday -1 1.5 '1 2' 1700000000000 $'\xff'; do
    SOURCE_DATE_EPOCH=$value refuses 1 'SOURCE_DATE_EPOCH must be whole seconds since 1970' --root disk m.yaml
done
[ ! -e disk/etc/seen ] || fail "a refused run has changed the image"
SOURCE_DATE_EPOCH='' applies --root disk m.yaml
SOURCE_DATE_EPOCH=yesterday applies
[ "$(cat /etc/seen disk/etc/seen | grep -c SOURCE_DATE)" = 0 ] || fail "an empty value, or the running machine, has the variable"
export SOURCE_DATE_EPOCH=1700000000
applies --root disk m.yaml
grep -qx SOURCE_DATE_EPOCH=1700000000 disk/etc/seen || fail "commands do not get the variable"
manifest <<<'- exec: [env >/etc/seen: {provider: shell, environment: [SOURCE_DATE_EPOCH=5]}]'
applies --root disk --undo-on-failure m.yaml
[ "$(grep SOURCE_DATE disk/etc/seen)" = SOURCE_DATE_EPOCH=5 ] || fail "the manifest cannot set another value"
grep -q 'the journal for undo stays in the image' out.txt || fail "no warning about the journal"
