# The examples for an initramfs pack a machine that has a key for secrets, and then get a root from a boot with `ro` or `rw`.
# The functions of the three builders are stand-ins; `cargo xtask initramfs` has real ones.
# Right: the private key stays out of the initramfs. The root has the site's file, and is as writable as before.
examples=/checkout/examples
install -D $examples/early/early.yaml /etc/ccm/early.yaml
for tool in initramfs-tools/init-bottom dracut/ccm-apply.sh; do
    for boot in ro:y rw:n; do
        root=$(mktemp -d /case/root.XXXXXX); mount -t tmpfs none "$root"; mkdir "$root/etc"; mount -o "remount,${boot%:*}" "$root"
        ends 0 env "readonly=${boot#*:}" "rootmnt=$root" "NEWROOT=$root" sh $examples/$tool
        grep -q Prepared "$root/etc/motd" && findmnt -O "${boot%:*}" "$root" >/dev/null || fail "$tool after ${boot%:*}: $(findmnt -n "$root")"
    done
done

mkdir -p /etc/choria/ccm/keys; touch /etc/choria/ccm/{identity,keys/site.pub}
install -D /dev/stdin /usr/share/initramfs-tools/hook-functions <<'END'
copy_exec() { [ -x "$1" ]; }
for name in inst_multiple inst_hook add_binary add_runscript; do eval "$name() { :; }"; done
add_file() { cp --parents "$1" "$DESTDIR"; }
inst_simple() { add_file "$1"; }
END
for call in initramfs-tools/hook 'dracut/module-setup.sh; install' 'mkinitcpio/install; build'; do
    image=$(mktemp -d)
    # This is the PATH of mkinitramfs, and ccm is in /usr/local/bin.
    DESTDIR=$image ends 0 env PATH=/usr/bin:/sbin:/bin bash -c ". /usr/share/initramfs-tools/hook-functions; . $examples/$call"
    find "$image" -type f -printf '%f\n' | sort | xargs >packed.txt
    has_text packed.txt 'early.yaml site.pub'
done

install -m 600 /dev/null /etc/ccm/site.yaml
for mask in 0022:1 0077:0; do
    DESTDIR=$(mktemp -d) ends 0 sh -c "umask ${mask%:*}; . $examples/initramfs-tools/hook"
    has_text <(grep -c 'every user can read /etc/ccm/site.yaml' out.txt) "${mask#*:}"
done
rm /etc/ccm/site.yaml; mkdir -m 700 /etc/ccm/private; install -m 644 /dev/null /etc/ccm/private/site.yaml
DESTDIR=$(mktemp -d) ends 0 sh -c "umask 0022; . $examples/initramfs-tools/hook"
has_text <(grep -c 'every user can read /etc/ccm/private/site.yaml' out.txt) 1

# Secrets are decrypted with the key on the root.
need age age-keygen
mkdir -p "$root/etc/choria/ccm"; quietly age-keygen -o "$root/etc/choria/ccm/identity"
echo 'data: {word: hidden}' | age -r "$(age-keygen -y "$root/etc/choria/ccm/identity")" -o /etc/ccm/early.age
manifest /etc/ccm/early.yaml <<<'- file: [/word: {content: "{{ Data.word }}", mode: "0600"}]'; echo '  secrets: [early.age]' >>/etc/ccm/early.yaml
ends 0 env "rootmnt=$root" sh $examples/initramfs-tools/init-bottom; has_text "$root/word" hidden
