# An overlay has brought the account files into an empty image, and a later release drops them.
# Right: they stay, with a warning.
. "$LIB/overlay-revisions.sh"
mkdir -p image/etc; put overlay/etc/passwd root:x:0:0::/root:/bin/sh; put overlay/etc/group root:x:0:; put overlay/etc/motd; put overlay/etc/issue
revision <<<"$copy"; applies --root image m.yaml
rm overlay/etc/{passwd,group,issue}; applies --root image m.yaml; reports /etc/passwd 'the accounts of the machine'
there image/etc/{passwd,group}; gone image/etc/issue
