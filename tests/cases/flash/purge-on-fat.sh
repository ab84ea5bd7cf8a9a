# A purge updates the boot loader on FAT. The disk spells names in another case than the source, `keep` and other resources.
# Right: only stray files go. On other disks, a name in another case is a stray file, even if it is a link to the wanted one.
. "$LIB/flash.sh"
imitate fat /boot/efi
mkdir -p efi/{boot,empty}; echo new >efi/boot/bootx64.efi
lists() { (cd "$1" && find . -mindepth 1 -printf '%P\n' | LC_ALL=C sort | xargs) >list; has_text list "$2"; }
copy='ensure: directory, source: efi, recurse: true, purge: true'
for purge in "file: [TOP: {$copy}]" 'scaffold: [TOP: {ensure: present, source: efi, purge: true}]'; do
    rm -rf /boot/efi/EFI /srv/efi; mkdir -p /boot/efi/EFI/{BOOT,EMPTY,Debian/1} /srv/efi/boot
    echo old | tee /boot/efi/EFI/{BOOT/BOOTX64.EFI,{,BOOT/,EMPTY/,Debian/}stray,Debian/{1/2,grub.cfg}} >/dev/null
    manifest <<END
- line: [/boot/efi/efi/debian/GRUB.CFG: {line: old}, /boot/efi/efi/debian/1/2: {line: old}]
- ${purge/TOP//boot/efi/Efi}
END
    applies
    lists /boot/efi/EFI 'BOOT BOOT/BOOTX64.EFI Debian Debian/1 Debian/1/2 Debian/grub.cfg EMPTY'
    has_text /boot/efi/EFI/BOOT/BOOTX64.EFI new
    stable

    cp efi/boot/* /srv/efi/boot; ln /srv/efi/boot/{bootx64.efi,BOOTX64.EFI}; ln -s boot /srv/efi/BOOT
    manifest <<<"- ${purge/TOP//srv/efi}"
    applies
    lists /srv/efi 'boot boot/bootx64.efi empty'
done

echo old | tee /boot/efi/EFI/{A.DTB,stray} >/srv/efi/A.DTB
manifest <<<"- file: [/boot/efi/EFI: {$copy, keep: ['*.dtb', DEBIAN/1]}, /srv/efi: {$copy, keep: ['*.dtb']}]"
applies
lists /boot/efi/EFI 'A.DTB BOOT BOOT/BOOTX64.EFI Debian Debian/1 Debian/1/2 EMPTY'
lists /srv/efi 'boot boot/bootx64.efi empty'

echo packed >packed; tar czf a.tgz packed
manifest <<END
- archive: [/srv/a.tgz: {ensure: present, url: $PWD/a.tgz, extract_parent: /boot/efi/efi, creates: /boot/efi/efi/packed}]
- file: [/boot/efi/EFI: {$copy}]
END
applies
has_text /boot/efi/EFI/A.DTB old

manifest <<<'- file: [/boot/efi/EFI: {ensure: directory, source: /boot/efi/efi/boot, recurse: true, purge: true}]'
refuses 4 'would remove the source'
