# Root has an empty password, as on Buildroot and Alpine by default. Dropbear refuses it. The only administrator is deleted by mistake.
# Right: her retirement fails, and she still logs in.
. "$LIB/dropbear.sh"
small_server; passwd -dq root; only_ann
exits 255 takes_password root '' || fail "setup: Dropbear accepts the empty password"
revision_with; ann_stays
