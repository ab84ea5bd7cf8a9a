# Installs files beside the manifest while the mirror is lost, then newer and older ones.
# Right: the version of the file is installed; `latest` does not go back.
# Tier: slow
. "$LIB/package-managers.sh"
check() {
    mkdir -p 'site/my files'
    for number in 1 2 1; do
        pack local app $number Depends lib $number; ending=${file##*.}; cp "$file" "site/my files/app_1%3a.$ending"
        pack local lib $number; cp "$file" "site/lib.$ending"
        packages "app: {ensure: present, source: 'my files/app_1%3a.$ending'}" "lib: {ensure: present, source: lib.$ending}" | manifest site/m.yaml
        manifest <<<'- apply: {name: site/m.yaml, ensure: present}'
        converges; has app $number && has lib $number || fail "not at version $number"
    done
    pack local lib 0; cp "$file" "old.$ending"
    wants "lib: {ensure: latest, source: old.$ending}"; stable
    quietly ccm ensure package lib latest --provider "$manager" --source "old.$ending"
}
with apt dnf apk opkg
