# A copied folder has a program with the mode 2775, which a local run keeps.
# Right: the other roads refuse the copy, instead of dropping the bit.
. "$LIB/overlay.sh"
install -m 2775 /dev/null site/overlay/mailer
arrives folder; has_modes 2775 /out/mailer; rm -r /out
for end in tarball:4 bundle:1 ssh:4; do ends ${end#*:} send ${end%:*}; says 'mailer is setuid or setgid'; done
[ ! -e /out/mailer ] || fail "the program is copied"
