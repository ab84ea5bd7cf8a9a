# The newest account gets `ensure: absent`, which keeps its home. Then other accounts are added, and the old one returns.
# Right: no new user or group gets a number of that home, as the dry run shows, and the old account gets both again.
# Tier: slow
need busybox
apply() { printf -- '- %s\n' "$@" | manifest; applies --noop --diff m.yaml; cp out.txt dry.txt; applies; stable; }
# is_apart NAME HOME: the user has no number of that home.
is_apart() {
    local numbers; numbers=$(id -u "$1" && id -G "$1") || fail "no $1"
    stat -Lc $'%u\n%g' "$2" | exits 1 grep -wFf - <(echo "$numbers") || fail "$1 has a number of $2"
}
owns() { [ "$(stat -c %U:%G "$2")" = "$1:$1" ] || fail "$2 belongs to $(stat -c %U:%G "$2"), not to $1"; }
leaves() { apply "user: [$1: {$2}]"; apply "user: [$1: {ensure: absent}]"; }

leaves ann; apply 'user: [bob: {}]'; is_apart bob /home/ann
grep -qF "+$(grep ^bob: /etc/passwd)" dry.txt || fail "the dry run shows another number: $(grep bob: dry.txt)"
apply 'user: [ann: {}]'; owns ann /home/ann

# In one run, and with the group first, whose number a user of its name would take.
apply 'user: [bob: {ensure: absent}]' 'group: [cid: {}]' 'user: [cid: {}]'; is_apart cid /home/bob
apply 'group: [bob: {}]' 'user: [bob: {}]'; owns bob /home/bob

# A private group that the manifest declares has another number than its user.
apply 'group: [max: {}]' 'user: [max: {group: max}]'; apply 'user: [max: {ensure: absent}]' 'group: [max: {ensure: absent}]'
apply 'group: [ned: {}]' 'user: [ned: {group: ned}]'; is_apart ned /home/max

leaves daemon1 'system: true'; apply 'user: [daemon2: {system: true}]'; is_apart daemon2 /home/daemon1

# A home that is a symlink, and whose group has another number than its owner.
next=$(($(id -u cid) + 1)); install -d -o $next -g $((next + 1)) /srv/dora; ln -s /srv/dora /home/dora
apply 'user: [eve: {}]'; is_apart eve /home/dora

# A renamed account keeps its home. A shared home does not bring the number of a private one.
leaves fay; apply 'group: [gil: {}]' 'user: [gil: {home: /home/fay}]'
[ "$(stat -c %U /home/fay)" = gil ] || fail "the renamed account has lost its home"
apply 'user: [hal: {}, ida: {}]'; install -d -o hal /home/shared
apply 'user: [hal: {ensure: absent}, jan: {home: /home/shared}]'; is_apart jan /home/hal

# A group returns to the number of its shared directory.
apply 'group: [family: {}]'; install -d -g family /home/photos
apply 'group: [family: {ensure: absent}]'; apply 'group: [family: {}]'
[ "$(stat -c %G /home/photos)" = family ] || fail "the group has lost its directory"

apply 'user: [kim: {}]'
manifest <<<'- user: [kim: {ensure: absent}, lea: {}]'; applies --undoable m.yaml; is_apart lea /home/kim
ends 0 ccm undo; owns kim /home/kim

busybox_system /srv/disk; install -d -o 1000 -g 1000 /srv/disk/home/old
manifest <<<'- user: [new: {}]'; applies --root /srv/disk m.yaml
grep -q '^new:[^:]*:1001:1001:' /srv/disk/etc/passwd || fail "the disk has $(grep ^new: /srv/disk/etc/passwd)"
