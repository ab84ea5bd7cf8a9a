# The user fetches nginx's folder with `scp -r`, which turns links into files, and copies it back with `recurse`.
# Right: the dry run and the run warn that a file replaces the symlink, and name it.
# Otherwise the diff is empty, and later edits in sites-available never reach nginx.
printf '%s\n' 'listen 80;' | install -D -m 644 /dev/stdin /etc/web/sites-available/shed
mkdir /etc/web/sites-enabled; ln -s ../sites-available/shed /etc/web/sites-enabled/
cp -rL /etc/web web
manifest <<'END'
- file:
    - /etc/web: {ensure: directory, recurse: true, source: web}
END
for flag in --noop --diff; do
    applies $flag m.yaml
    grep symlink out.txt | grep -q sites-enabled/shed || fail "with $flag, nothing says that a file replaces the symlink"
done
