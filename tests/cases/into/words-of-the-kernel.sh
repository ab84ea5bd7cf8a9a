# Single words of the kernel's command line, on a Raspberry Pi and in GRUB. Somebody else appends a word between two runs.
# Right: all other words keep their places, the file keeps one line, and nothing is doubled. No diff shows a private value.
echo 'console=serial0,115200 console=tty1 root=PARTUUID=0a-02 quiet fsck.repair=no' >/srv/cmdline.txt
printf 'GRUB_TIMEOUT=5\nGRUB_CMDLINE_LINUX="quiet"\n' >/etc/default/grub
manifest <<'END'
- file:
    - /srv/cmdline.txt: {ensure: present, into: words, values: {fsck.repair: "yes", quiet: null, ro: {}}}
    - /etc/default/grub: {ensure: present, into: words, variable: GRUB_CMDLINE_LINUX, values: {audit: 1}}
- exec: [update: {command: touch /srv/updated, refreshonly: true, subscribe: [file#/etc/default/grub]}]
END
mkdir -p /etc/default/grub.d; echo 'GRUB_CMDLINE_LINUX="console=ttyS0"' >/etc/default/grub.d/50-cloud.cfg
applies m.yaml --noop
grep -q '50-cloud.cfg overrides GRUB_CMDLINE_LINUX' out.txt || fail "no warning about the drop-in"
echo 'GRUB_CMDLINE_LINUX="$GRUB_CMDLINE_LINUX console=ttyS0"' >/etc/default/grub.d/50-cloud.cfg
applies
if grep -q overrides out.txt; then fail "a warning about a drop-in that keeps the words"; fi
[ "$(cat /srv/cmdline.txt)" = 'console=serial0,115200 console=tty1 root=PARTUUID=0a-02 fsck.repair=yes ro' ] || fail "cmdline.txt: $(cat /srv/cmdline.txt)"
[ "$(sh -c '. /etc/default/grub; echo "$GRUB_CMDLINE_LINUX"')" = 'quiet audit=1' ] || fail "grub: $(cat /etc/default/grub)"
[ -e /srv/updated ] || fail "the subscriber has not run"
sed -i 's/$/ splash/' /srv/cmdline.txt; stable

ends 0 ccm ensure file /srv/cmdline.txt --into words --values '{console: [tty1]}'
grep -q '^console=tty1 root=' /srv/cmdline.txt || fail "cmdline.txt: $(cat /srv/cmdline.txt)"
manifest <<<'- file: [/srv/cmdline.txt: {ensure: present, into: ini, values: {a: 1}}]'
refuses 4 'write `into: words`'

(umask 077; echo "data: {word: 'can\$ary\`x'}" >data.yaml)
manifest <<<'- file: [/etc/default/grub: {ensure: present, into: words, variable: GRUB_CMDLINE_LINUX, values: {a: "{{ Data.word }}"}}]'
applies m.yaml --diff --hiera data.yaml
grep -q 'a=REDACTED' out.txt || fail "the diff is: $(grep '^+' out.txt)"

manifest <<'END'
- file:
    - /srv/cmdline.txt: {ensure: present, into: words, values: {a-b: 1}}
    - /srv/cmdline.txt: {ensure: present, into: words, values: {a_b: null}}
END
ends 0 ccm check m.yaml
grep -q 'sets a_b to a different value' out.txt || fail "check says: $(head -1 out.txt)"
ends 1 ccm check --deny-warnings m.yaml
