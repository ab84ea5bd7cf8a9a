# A board links /etc/choria to its data partition, and a user links ~/.config, with umask 002.
# Right: their facts are read. Root with that user's HOME runs if no facts are there. Another user's link is refused.
. "$LIB/hierarchy.sh"
need setpriv
as_user() { setpriv --reuid 1234 --regid 1234 --clear-groups env HOME=/home/user "$@"; }
levels "site:{{ lookup('facts.site') }}"
mkdir -p /home/user/dotfiles/choria/ccm; ln -s dotfiles /home/user/.config; chown -hR 1234:1234 /home/user
HOME=/home/user applies; has_text chosen common
chmod 775 /home/user && echo 'site: lab' | as_user tee /home/user/.config/choria/ccm/facts.yaml >/dev/null
ends 0 as_user ccm facts site; has_text out.txt '"lab"'
mkdir -p /data/choria/ccm && echo 'site: lab' >/data/choria/ccm/facts.yaml && ln -s /data/choria /etc/choria
applies; has_text chosen lab
chown -h 1234 /etc/choria
refuses 1 'is not followed'
