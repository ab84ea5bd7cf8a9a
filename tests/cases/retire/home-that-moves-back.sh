# An account gets another home, and later its first one again. Meanwhile, keys are revoked.
# Right: they stay revoked. An account that has taken over a former home keeps its keys.
# Tier: slow
. "$LIB/retire.sh"
. "$LIB/admins.sh"
server_without_logins; public_key own >~/.ssh/authorized_keys
a=$(public_key a); b=$(public_key b); c=$(public_key c)
git() { revision <<<"- user: [git: {${1:+home: $1, }authorized_keys: [$2]}${3:+, $3}]"; applies; }
git '' "$a, $c"
git /srv/git "$b, $c"; stable
git /srv/git "$b"
git /home/git "$b"; lets_in git b; keeps_out git a; keeps_out git c; stable

chown -R root: /srv/git; chmod -R go+rX /srv/git; public_key d >>/srv/git/.ssh/authorized_keys
heir="heir: {home: /srv/git, authorized_keys: [$b]}"
git /home/git "$b" "$heir"
revision <<<"- user: [$heir]"; applies; keeps_out git b; lets_in heir b; lets_in heir d

# So does one that has a revoked key by itself.
e=$(public_key e); echo "$e" >>/srv/git/.ssh/authorized_keys
git /home/git "$e" "$heir"; git /home/git "$a" "$heir"; keeps_out git e; lets_in heir e
