# A user without root collects packages for an ARM device, whose sources name keys that the laptop lacks.
# Right: apt checks the signatures, and takes the device's processor. After any failure, the old pool is still there.
need gpg gpg-agent
. "$LIB/debs-role.sh"
rm /srv/main/*
for processor in armhf riscv64; do ARCH=$processor deb main app 1; done
deb other tool 1
export GNUPGHOME=/case/gnupg; mkdir -m 700 gnupg
# sign SOURCE KEYRING
sign() {
    publish "$1"; mkdir -p "${2%/*}"
    quietly gpg --batch --passphrase '' --quick-gen-key "$1" ed25519 sign; gpg --export "$1" >"$2"
    printf 'Suite: %s\nDate: %s\nSHA256:\n %s %s Packages\n' "$1" "$(date -Ru)" "$(sha256sum <"/srv/$1/Packages" | cut -c -64)" "$(wc -c <"/srv/$1/Packages")" |
        gpg -u "$1" --clearsign >"/srv/$1/InRelease"
}
sign main devices/apt/keyrings/main.gpg; sign other devices/keyrings/other.gpg
mkdir devices/apt/{sources.list.d,apt.conf.d}
echo 'deb [signed-by=/etc/apt/keyrings/main.gpg] file:/srv/main ./' >devices/apt/available.list
ln -s /etc/apt/available.list devices/apt/sources.list.d/main.list
echo 'deb cdrom:[Debian GNU/Linux 12]/ bookworm main' >devices/apt/sources.list
printf '%s\r\n' 'Types: deb' 'URIs: file:///srv/other' 'Suites: ./' 'Signed-By: /opt/vendor/other.gpg' >devices/apt/sources.list.d/other.sources
echo 'APT::Update::Pre-Invoke {"touch /tmp/hook";};' | tee devices/apt/apt.conf.d/hook >/etc/apt/apt.conf.d/hook
sed -i -e "s/^Architecture: $(dpkg --print-architecture)/Architecture: armhf/" -e 's/$/\r/' devices/first.status
mv devices 'my devices'; chmod 755 /case; chown -R nobody site
fetch() { ends "$1" setpriv --reuid nobody --regid nogroup --clear-groups site/debs/fetch.sh 'my devices' "${@:2}"; }
# fails CODE TEXT PACKAGE...
fails() {
    fetch "$1" "${@:3}"; grep -qF "$2" out.txt || fail "no '$2' in: $(cat out.txt)"
    has_pool 'Packages app_1_armhf.deb tool_1_all.deb'
    [ "$(cd site/debs && echo *)" = 'fetch.sh manifest.yaml pool' ] || fail "the role has: $(ls site/debs)"
}

fetch 0 app tool; has_pool 'Packages app_1_armhf.deb tool_1_all.deb'
[ ! -e /tmp/hook ] || fail "a hook of apt has run"
fails 100 'E: Unable to locate package tol' app tol; fails 100 'for my devices/first.status' tol
ln -s /etc/hosts 'my devices/apt/sources.list.d/far.list'; fails 1 'far.list is a link' app; rm my*/apt/*/far.list
mv my*/apt/sources.list.d .; fails 1 'has no source'; mv sources.list.d my*/apt
rm /srv/other/*.deb; fails 100 'Failed to fetch' app tool
# apt 2 and apt 3 have other words for a missing key, but both give its ID.
missing=$(gpg --with-colons --list-keys other | awk -F: '$1 == "pub" { print $5 }')
cp my*/apt/keyrings/main.gpg my*/keyrings/other.gpg; fails 100 "${missing:?}" app
: >'my devices/first.status'; fails 1 'lacks the package dpkg' app
rm my*/first.status; fails 1 'has no NAME.status' app
