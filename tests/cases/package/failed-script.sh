# Installs two packages; the script of one fails until a file exists.
# Right: each run fails until then, and the next one completes the package.
# Tier: slow
. "$LIB/package-managers.sh"
check() {
    pack main good 1; SCRIPT="test -e $PWD/ready" pack main faulty 1; index main
    wants 'good: {ensure: present}' 'faulty: {ensure: present}'
    refused 'faulty failed'; says 'good changed'; refused 'faulty failed'
    touch ready; converges
}
with apt apk opkg
