# A command follows 30 files, and the power is cut while it runs. It might have told a server, or rebooted.
# Right: the files before it are on the disk, and the command sees no trace of the files after it.
. "$LIB/ext4.sh"
card
{ files 30 new; echo "- exec: [cut: {provider: shell, command: 'cp --sparse=always /case/card.img /case/card.cut; ls -A /srv >/case/seen'}]"; files 30 new /srv/later; } | manifest
applies; restart card; has_files 30 new /after/card/srv/f
[ "$(wc -l <seen)" = 30 ] || fail "the command sees $(wc -l <seen) names, not 30"
