# One role installs a package of the mirror. A later role has a patched file of its library, in the mirror's version.
# Right: the file replaces the build that this run has fetched. A build that was there before the run stays.
# Tier: slow
. "$LIB/package-mirror.sh"
check() {
    build main app 1 Depends lib; build main lib 1; build site lib 1; use_mirror; plug
    packages 'app: {ensure: present}' | manifest app.yaml
    packages "$(from_file lib)" | manifest lib.yaml
    manifest <<<'- apply: [{app.yaml: {ensure: present}}, {lib.yaml: {ensure: present}}]'
    converges; come_from main app; come_from site lib
    drop app lib; add app lib
    stable; come_from main lib
    unplug; drop app lib
}
with apt dnf apk opkg
