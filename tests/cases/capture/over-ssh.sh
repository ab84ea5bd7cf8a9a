# The user captures a folder from a machine without sftp. One file has 900 KiB of arbitrary bytes.
# Right: the site is written here, with the bytes of that machine, and applying it there changes nothing.
# Tier: slow
. "$LIB/capture.sh"
. "$LIB/ssh.sh"
target box 2200; installed
seq 200000 | tr '0-4' '\0\33\r\377\200' | head -c 900K >blob
on box sh -c 'mkdir /srv/app; cd /srv/app; cat >blob; echo password=hush-there >app.conf; ln -s app.conf current' <blob
put /srv/app/only-here 644 laptop
captures --host box /srv/app
cmp blob site/files/srv/app/blob || fail "the bytes differ"
exits 1 grep -r only-here site || fail "a file of this machine was captured"
[ "$(grep -rl hush-there site said.txt)" = site/secrets.yaml ] || fail "the password is not in secrets.yaml alone"
stable --host box site
on box rm -r /srv/app
applies --host box site
[ "$(on box sh -c 'readlink /srv/app/current; cat /srv/app/current' | xargs)" = 'app.conf password=hush-there' ] || fail "not rebuilt"
declines /srv/app/only-here --host box /srv/app/only-here
declines 'only one --host' --host box --host localhost /srv/app
