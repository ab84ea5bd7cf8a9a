# A disk does not boot, since a line of its fstab lacks a field, or has a blank in its options. The user sets one field.
# Right: ccm cannot tell the fields apart, so it changes nothing and asks for `device`, which replaces the whole entry.
need findmnt
mkdir -p disk/etc
try() {
    echo "$1" >disk/etc/fstab
    manifest <<<"- mount: [/data: {$2}]"
    refuses 4 "give \`device\`" --root disk --noop m.yaml
    refuses 4 "give \`device\`" --root disk m.yaml
    has_text disk/etc/fstab "$1"
    manifest <<<'- mount: [/data: {device: LABEL=data, fstype: ext4, options: nofail}]'
    applies --root disk m.yaml
    [ "$(findmnt -sF disk/etc/fstab -nro FSTYPE,OPTIONS)" = 'ext4 nofail' ] || fail "not replaced: $(cat disk/etc/fstab)"
}
try 'LABEL=data /data noatime,nofail 0 2' 'fstype: ext4'
try 'LABEL=data /data noatime,nofail' 'fstype: ext4'
try 'LABEL=data /data ext4 0 2' 'options: nofail'
try 'LABEL=data /data ext4 defaults, noatime 0 2' 'options: "noatime,nofail"'
try 'LABEL=data /data ext4 nofail noatime 0 0' 'pass: 2'
echo '/swapfile none swap sw, pri=5 0 0' >disk/etc/fstab
manifest <<<'- swap: [/swapfile: {size: 1M, priority: 3}]'
refuses 4 'has a blank inside a field' --root disk m.yaml
manifest <<<'- swap: [/swapfile: {ensure: absent}]'
applies --root disk m.yaml
has_text disk/etc/fstab ''
