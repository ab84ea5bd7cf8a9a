# The settings are saved by Notepad or PowerShell: with CRs, and as UTF-8 with a byte order mark or as UTF-16.
# Right: all settings count, also the first and the last.
need busybox
. "$LIB/stick.sh"
printf '\357\273\277%s' "$(sed 's/$/\r/' /etc/default/ccm-stick; printf '# Gerät\r\nDONE="/etc/my mark"')" >settings
only_busybox
version=0
for path in "$PATH" /case/applets; do
    for encoding in UTF-8 UTF-16LE UTF-16BE; do
        [ "$path" = /case/applets ] && RUN=(env "PATH=$path" sh) || RUN=(sh)
        iconv -f UTF-8 -t $encoding settings >/etc/default/ccm-stick
        bundle $((++version)); is_applied OK $version
        grep -q "^version $version " '/etc/my mark' && cmp $STORE/site.ccm /srv/sticks/sda/site.ccm || fail "a setting in $encoding is lost"
    done
done
