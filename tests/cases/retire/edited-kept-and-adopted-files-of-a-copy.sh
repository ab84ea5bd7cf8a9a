# A machine had an overlay before it had `retire`. Five files are then deleted from the overlay.
# Right: the new and the adopted file go. The edited and the older file stay with a warning, and the kept one without.
. "$LIB/overlay-revisions.sh"
for name in rest older adopted; do put overlay/etc/app/$name; done
manifest <<<"$copy"; applies
for name in new edited kept; do put overlay/etc/app/$name; done
revision <<<"$copy"; applies; echo mine >/etc/app/edited
rm overlay/etc/app/{older,adopted,new,edited,kept}
revision 'keep: ["file#/etc/app/kept"], adopt: ["file#/etc/app/ad*"]' <<<"$copy"; applies
gone /etc/app/{new,adopted}; there /etc/app/{rest,older,kept}; has_text /etc/app/edited mine
reports file#/etc/app/edited stays; reports file#/etc/app/older stays; ! grep -q /etc/app/kept out.txt || fail "the kept file is named"
