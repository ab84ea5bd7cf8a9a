# As the cookbook says, the user looks a path up with `ccm status file`. The path is a symlink.
# Right: the answer also says where it leads. Otherwise the user writes a `file`, the dry run agrees,
# and a rebuilt machine gets a copy in place of the link.
printf '%s\n' 'listen 80;' | install -D -m 644 /dev/stdin /etc/web/sites-available/shed
mkdir /etc/web/sites-enabled; ln -s /etc/web/sites-available/shed /etc/web/sites-enabled/
ends 0 ccm status file /etc/web/sites-enabled/shed
grep -q '^mode: "0644"' out.txt || fail "the mode is missing"
grep -q sites-available/shed out.txt || fail "the symlink is shown as a regular file"
