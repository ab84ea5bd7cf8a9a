# The source is a folder of the machine, not of the site. Its group may write there.
# Right: the copy has the same modes.
install -d -m 775 /usr/share/app/seed/spool; install -m 664 /dev/null /usr/share/app/seed/spool/index
manifest <<<'- file: [/var/lib/app: {ensure: directory, source: /usr/share/app/seed, recurse: true}]'
applies; has_modes 775 /var/lib/app/spool; has_modes 664 /var/lib/app/spool/index
