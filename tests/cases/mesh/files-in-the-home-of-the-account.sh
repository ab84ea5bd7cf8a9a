# A module writes the keys of the record into the home of each machine's account.
# Right: `.AccountKey` is one key without its comment. The file and its directory belong to the account, and no other path changes.
need ssh-keygen useradd
useradd -m ops; chmod 751 ~ops; ssh-keygen -qt ed25519 -N '' -C comment -f key
record() { printf '%s\n' 'machines:' "  laptop: {address: 10.20.0.3, account_key: \"$1\", modules: [m]}" '  nas: {address: 10.20.0.2, account: ops, modules: [m]}' >mesh.yaml; }
module() { echo "facts: {keys: {path: '$1', template: '{{ range .Machines }}{{ .AccountKey }}{{ end }} {{ .Machines }}'}}" >modules/m/module.yaml; }
home=\~; mkdir -p modules/m; record "$(cat key.pub)"
for file in keys .config/app/keys; do
    module "$home/$file"; ends 0 ccm mesh check
    ends 2 ccm mesh apply --node nas --noop --detailed-exitcodes; [ ! -e ~ops/$file ] || fail "the dry run has written"
    ends 0 ccm mesh apply --node nas --undoable
    has_text ~ops/$file "$(cut -d' ' -f1,2 key.pub) [{laptop laptop.internal 10.20.0.3} {nas nas.internal 10.20.0.2}]"
    ends 0 ccm mesh apply --node nas --detailed-exitcodes
done
has_text <(stat -c %U ~ops/{keys,.config,.config/app,.config/app/keys} | uniq) ops
has_modes '751 700 644' ~ops ~ops/.config/app ~ops/keys
ends 0 ccm undo; [ ! -e ~ops/.config ] || fail "the undo has left the directory"

# A machine without an account has no home.
ends 0 ccm mesh apply --node laptop --detailed-exitcodes

# The account cannot make root write elsewhere.
mkdir -m 755 /srv/other; ln -s /srv/other ~ops/.ssh; chown -h ops ~ops/.ssh
module "$home/.ssh/keys"; ends 4 ccm mesh apply --node nas
has_text <(find /srv/other -printf '%u %m') 'root 755'

# Root shares the directory of another account, which must not lose it.
rm -rf ~ops/.ssh ~root/.ssh; install -d -o ops ~ops/.ssh; install -o ops key.pub ~ops/.ssh/keys; ln -s ~ops/.ssh ~root/.ssh
sed -i 's/account: ops/account: root/' mesh.yaml; ends 4 ccm mesh apply --node nas
has_text <(stat -c %U ~ops/.ssh{,/keys} | uniq) ops; cmp key.pub ~ops/.ssh/keys || fail "the other account's file has changed"

for path in "$home" "$home/" "$home/../x" "${home}root/x"; do
    module "$path"; ends 1 ccm mesh check; grep -q 'path must be absolute' out.txt || fail "$path: $(cat out.txt)"
done
module /etc/keys
for line in "command=x $(cat key.pub)" "$(cat key.pub)\\n$(cat key.pub)" "$(cut -c-50 key.pub)"; do
    record "$line"; ends 1 ccm mesh check; grep -q 'account_key of laptop.*mesh.yaml:2' out.txt || fail "$line: $(cat out.txt)"
done
