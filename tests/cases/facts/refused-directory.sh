# A user's ~/.config is a link, and has a file of facts. Root runs ccm with that HOME, as after `sudo -E`, and refuses the link.
# Right: no default takes the place of a fact that the file may hold. A manifest that needs no such fact runs.
. "$LIB/hierarchy.sh"
folder=/home/user/dotfiles/choria/ccm
mkdir -p $folder/facts.d; ln -s dotfiles /home/user/.config; touch $folder/facts.d/README; chown -hR 1234:1234 /home/user
levels "site:{{ lookup('facts.site', 'none') }}"
HOME=/home/user applies; has_text chosen none; rm chosen
for file in facts.yaml facts.json facts.d/site.yaml; do
    echo '{"site": "lab"}' >$folder/$file
    HOME=/home/user refuses 1 "the fact site is unknown while /home/user/.config/choria/ccm/$file"
    [ ! -e chosen ] || fail "the default was applied"
    HOME=/home/user applies m.yaml --fact site=lab; has_text chosen lab
    rm chosen $folder/$file
done

# Root's own link, in a directory where anybody can replace it.
mkdir -p /data/ccm; echo 'site: lab' >/data/ccm/facts.yaml
mkdir -p /etc/choria; chmod 777 /etc/choria; ln -s /data/ccm /etc/choria/ccm
refuses 1 'ccm in the path is a symlink in a directory that all users can write'
chmod 755 /etc/choria; applies; has_text chosen lab
