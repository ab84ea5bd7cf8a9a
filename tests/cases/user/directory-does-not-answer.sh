# Creates accounts while `getent` hangs, fails or is missing.
# Right: the files decide, and a run waits only once.
# Tier: slow
sed -i -E 's/^(passwd|group):.*/\1: files sss/' /etc/nsswitch.conf
creates() { manifest <<<"- user: [${1}1: {}, ${1}2: {}]"; applies; quietly id "${1}2"; }
rm /usr/bin/getent; creates missing
printf '#!/bin/sh\nexit 1\n' >/usr/bin/getent; chmod +x /usr/bin/getent; creates failing
printf '#!/bin/sh\necho >>/srv/asked; exec sleep 9999\n' >/usr/bin/getent; creates hanging
has_text <(wc -l </srv/asked) 1
