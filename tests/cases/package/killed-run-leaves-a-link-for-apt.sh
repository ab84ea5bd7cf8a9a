# A run that installs a package file from a tarball is killed, and a boot empties /tmp. An ordinary user then puts another build where that file was.
# Right: apt later installs the mirror's build, never a file of that user.
# Tier: slow
need apt-get dpkg-deb dpkg-scanpackages busybox runuser
useradd -m ann
build() {
    mkdir -p p/{DEBIAN,srv}; echo "$1" >p/srv/build
    printf 'Package: app\nVersion: 1\nArchitecture: all\nMaintainer: x <x@example.org>\nDescription: x\n' >p/DEBIAN/control
    dpkg-deb -Znone -b p "$2" >/dev/null
}
mkdir repo site; build main repo/app_1_all.deb; build site site/app.deb; build user /home/ann/app.deb
(cd repo || exit; dpkg-scanpackages . >Packages 2>/dev/null; busybox httpd -p 127.0.0.1:8000)
rm -rf /etc/apt/{sources.list.d,apt.conf.d}/* /var/lib/apt/lists/*
echo 'deb [trusted=yes] http://127.0.0.1:8000 ./' >/etc/apt/sources.list; ends 0 apt-get update
echo '- package: {name: app, ensure: present, source: app.deb}' | manifest site/manifest.yaml; tar czf site.tgz -C site .

echo 'DPkg::Pre-Invoke {"touch /case/begun; until [ -e /case/go ]; do sleep 0.1; done; exit 1";};' >/etc/apt/apt.conf.d/hook
ccm apply site.tgz >killed.txt 2>&1 &
within 60 test -e begun || fail "apt has not started"
kill -9 $!; wait $! 2>/dev/null; touch go; within 30 apt-get check >/dev/null 2>&1 || fail "apt has not ended"
rm -rf /etc/apt/apt.conf.d/hook /tmp/ccm-unpacked-*

runuser -u ann -- sh -c 'install -D ~/app.deb "$(readlink -m /var/cache/apt/archives/app_1_all.deb)"' 2>/dev/null
ends 0 apt-get -y install app
[ "$(cat /srv/build)" = main ] || fail "root has installed the build of the $(cat /srv/build)"
