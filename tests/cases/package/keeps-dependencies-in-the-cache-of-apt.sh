# A package file needs two packages, and the mirror is down. apt's cache has one, and the user's link to the other on a stick.
# Right: all are installed, and the link stays.
# Tier: slow
need apt-get dpkg-deb dpkg-scanpackages busybox
build() {
    mkdir -p p/DEBIAN; printf 'Package: %s\nVersion: 1\nArchitecture: all\nDepends: %s\nMaintainer: x <x@example.org>\nDescription: x\n' "$1" "$2" >p/DEBIAN/control
    ends 0 dpkg-deb -b p "repo/$1_1_all.deb"
}
mkdir repo; build one dpkg; build two dpkg; build app 'one, two'
(cd repo || exit; dpkg-scanpackages . >Packages 2>/dev/null; busybox httpd -p 127.0.0.1:8000)
rm -rf /etc/apt/{sources.list.d,apt.conf.d}/* /var/lib/apt/lists/*
echo 'deb [trusted=yes] http://127.0.0.1:8000 ./' >/etc/apt/sources.list; ends 0 apt-get update
cache=/var/cache/apt/archives; mv repo/app_* app.deb; mv repo/one_* $cache; mv repo/two_* /srv; ln -s /srv/two_* $cache
manifest <<<'- package: [app: {ensure: present, source: app.deb}]'
applies; ends 0 dpkg -s app one two; [ -L $cache/two_1_all.deb ] || fail "the user's link is gone"
