# An overlay for / was checked out under the umask 027.
# Right: a local run and `--host` fail before they close /etc. After the advised `chmod`, the copy works.
. "$LIB/overlay.sh"
sed -i 's|/out:|/:|' site/manifest.yaml; mkdir site/overlay/boot; : >site/overlay/boot/first; chmod -R o= site
for road in folder ssh; do ends 4 send $road; says 'would close /etc'; has_modes '755 755' /etc /boot; done
chmod -R o+rX site/overlay; arrives folder; has_text /etc/motd hello
