# A trial puts the first rules into an empty folder, and a refresh loads them. An undo could remove the file, but not the rules.
# Right: the trial is refused before any change, whichever type writes the file.
need nft systemctl tar
nft flush ruleset || { echo "needs nf_tables"; exit 77; }
mkdir tree /etc/guard
rule='table inet guard { chain input { type filter hook input priority 0; tcp dport 22 drop; }; }'
echo "$rule" >tree/guard.nft
tar czf guard.tgz -C tree guard.nft
manifest role.yaml <<EOF
- file: [/etc/guard: {ensure: directory}, /etc/guard/guard.nft: {ensure: present, source: tree/guard.nft}]
EOF
# is_refused TYPE NAME PROPERTIES
is_refused() {
    manifest <<EOF
- $1: [$2: {$3}]
- exec: [load: {command: nft -f /etc/guard/guard.nft, refreshonly: true, subscribe: ["$1#$2"]}]
EOF
    refuses 1 'exec#load: all files that the command follows are new' --confirm-within 2s m.yaml
    [ -z "$(nft list ruleset)$(ls /etc/guard)" ] || fail "$1: something was changed"
}
is_refused file /etc/guard 'ensure: directory, recurse: true, source: tree'
is_refused scaffold /etc/guard 'ensure: present, source: tree'
is_refused line rule "path: /etc/guard/guard.nft, line: '$rule', create: true"
is_refused link /etc/guard/guard.nft "target: $PWD/tree/guard.nft"
is_refused archive /srv/guard.tgz "ensure: present, url: 'file://$PWD/guard.tgz', extract_parent: /etc/guard, creates: /etc/guard/guard.nft"
is_refused apply role.yaml ''
