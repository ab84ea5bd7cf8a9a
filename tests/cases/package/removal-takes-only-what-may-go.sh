# Removes a library that a dependency, a metapackage and the rival of a wanted package need. Then a wanted package pushes out a library.
# Right: those three may go. A program that was installed by hand may not, even if a wanted package breaks its older versions.
# Tier: slow
. "$LIB/package-managers.sh"
check() {
    pack main lib 1; pack main helper 1 Depends lib; pack main rival 1 Depends lib; pack main new 1 Conflicts rival
    if [ $manager = apt ]; then
        deb main all 1-1 'Depends: helper' 'Section: contrib/metapackages'
    else
        SUMMARY='A meta-package for the helper' pack main all 1 Depends helper
    fi
    index main; add all rival
    wants 'lib: {ensure: absent}'; refused 'manually installed rival:'
    wants 'lib: {ensure: absent}' 'new: {}'; applies
    has new && ! has lib && ! has rival && ! has all || fail "wrong packages"
    [ $manager = apt ] || return 0

    deb main uplink 2-1 'Depends: lib'; deb main fork 1-1 'Conflicts: lib' 'Breaks: uplink (<< 2)'; fork=/srv/main/fork_1-1_all.deb
    deb main heir 1-1 'Provides: link' 'Conflicts: lib' 'Breaks: uplink (<= 2-1)'; index main; add uplink
    for entry in 'fork: {}' "fork: {source: $fork}"; do wants "$entry"; refused 'manually installed uplink:'; done
    for entry in 'link: {}' "heir: {source: ${fork/fork/heir}}"; do
        add uplink; wants "$entry"; applies; has heir && ! has uplink || fail "$entry has not replaced uplink"
    done

    # A metapackage stands for what it brings.
    deb main old-name 1-1 'Depends: successor' 'Section: metapackages'; deb main successor 1-1 'Conflicts: uplink'; index main; add uplink
    wants 'old-name: {}'; applies; has successor && ! has uplink || fail "the successor has not replaced uplink"
}
with apt dnf
