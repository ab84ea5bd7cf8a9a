# The user captures a package from an added feed, that feed, and a file of a group that the package creates.
# Right: one run rebuilds all three, so the feed comes first, and the file last.
# Tier: system
. "$LIB/capture.sh"
need apt-get dpkg-scanpackages
rm -rf /etc/apt/sources.list /etc/apt/sources.list.d/* /var/lib/apt/lists/*
put deb/DEBIAN/control 644 'Package: broker' 'Version: 1' 'Architecture: all' 'Maintainer: a <a@example.org>' 'Description: a'
put deb/DEBIAN/postinst 755 '#!/bin/sh' 'groupadd -fr broker' 'echo default >/etc/broker.conf'
put /etc/apt/sources.list.d/own.list 644 'deb [trusted=yes] file:/srv/feed ./'
{ mkdir /srv/feed && dpkg-deb -b deb /srv/feed && (cd /srv/feed && dpkg-scanpackages . >Packages) &&
    apt-get update && apt-get install -y broker; } >setup.txt 2>&1 || fail "setup: $(tail -1 setup.txt)"
echo mine >/etc/broker.conf; chgrp broker /etc/broker.conf
captures /etc/broker.conf 'package#broker' /etc/apt/sources.list.d/own.list
stable site
dpkg -P broker >setup.txt; groupdel broker; rm -rf /etc/broker.conf /etc/apt/sources.list.d/* /var/lib/apt/lists/*
applies site
[ "$(stat -c %G /etc/broker.conf) $(cat /etc/broker.conf)" = 'broker mine' ] && dpkg -s broker >setup.txt || fail "not rebuilt"
