# The recipes of docs/offline.md, on a used machine.
# Right: each installs the site's file, which keeps its old owner and mode. Nothing stays in /tmp.
. "$LIB/recipes.sh"
used_machine

# The page applies this address with cloud-init, which runs `runcmd` with sh.
recipe offline cloud-init
mkdir site; manifest site/manifest.yaml <<<'- file: [/etc/motd: {ensure: present, content: "Welcome\n"}]'
mkdir web; tar czf web/site.tgz site; echo /:ann:secret >httpd.conf
busybox httpd -p 127.0.0.1:8098 -h web -c "$PWD/httpd.conf"; listens 8098
commands=("$(sed -n 's/:8099/:8098/; s/^ *- ccm /ccm /p' excerpt.yaml)")
follow
edited /etc/motd '-Old news' +Welcome
changed_only

unplug
recipe offline 'A tarball'
site=$PWD/site
# The commands run under the umask 077, which would make this file more private than its manifest.
touch site/motd
follow
edited /etc/motd '-Old news' +Welcome
changed_only

recipe offline 'A signed bundle'
cp -r "$site" .
follow
edited /etc/motd '-Old news' +Welcome
changed_only 'added /var/lib/ccm?(/bundles|/bundles/site*)'
