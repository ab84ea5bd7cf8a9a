# root creates a link in the home of ann, with `parents`.
# Right: the new directories belong to ann, whose programs must write in ~/.config.
useradd -m ann
manifest <<<'- link: [/home/ann/.config/app/hosts: {target: /etc/hosts, parents: true}]'
applies; [ -L /home/ann/.config/app/hosts ] || fail "no link"
has_owner /home/ann/.config ann; has_owner /home/ann/.config/app ann
