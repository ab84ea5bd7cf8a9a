# Root has the umask 027, and applies a bundle that copies directories.
# Right: new directories are open, an open one stays open, and `mode` opens a private one.
umask 022; mkdir -p site/app/{old,new} /srv/app/old /srv/given/old; touch site/app/{old,new}/a; chmod 700 /srv/given/old
manifest site/manifest.yaml <<'END'
- file:
    - /srv/app: {ensure: directory, source: app, recurse: true}
    - /srv/given: {ensure: directory, source: app, recurse: true, mode: "0644"}
END
quietly ccm bundle keygen -s key -p key.pub; quietly ccm bundle create site -o site.ccm --key key
umask 027; applies site.ccm --key key.pub
has_modes '755 755 755' /srv/app/{old,new} /srv/given/old
