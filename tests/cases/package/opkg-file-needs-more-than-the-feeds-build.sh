# The site's library needs a name that the feed's build does not need. Nothing has that name, and later a package provides it.
# Right: the library is never installed without it, and the feed's build is not removed in vain. Later the provider is installed.
# Tier: slow
. "$LIB/package-mirror.sh"
check() {
    for source in main site; do build $source app 1 Depends lib; done
    build main lib 1; build site lib 1 Depends virtual; use_mirror; plug
    packages "$(from_file app)" "$(from_file lib)" | manifest both.yaml
    packages 'app: {ensure: present}' | manifest app.yaml
    packages "$(from_file lib)" | manifest lib.yaml
    manifest roles.yaml <<<'- apply: [app.yaml: {ensure: present}, lib.yaml: {ensure: present}]'
    for site in both.yaml roles.yaml; do
        refuses 4 'package#lib failed' $site; says virtual; come_from main lib; drop app lib
    done
    build main real 1 Provides virtual; unplug; plug
    for site in both.yaml roles.yaml; do
        applies $site; come_from site lib; come_from main real; stable $site; drop app lib real
    done
}
with opkg
