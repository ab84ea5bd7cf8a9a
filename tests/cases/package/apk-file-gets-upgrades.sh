# Files are installed without a network, with `latest` or `hold: false`. One package was held before. Later the mirror has other builds.
# Right: an upgrade of all packages takes newer versions, except for the held package.
# Tier: slow
. "$LIB/package-mirror.sh"
check() {
    use_mirror
    build old held 0; quietly apk add --no-network --allow-untrusted --force-non-repository "$file"
    for name in app free same held; do build site $name 1; done
    wants "$(from_file free 'ensure: present, hold: false')" "$(from_file app 'ensure: latest')" \
        "$(from_file same 'ensure: latest')" "$(from_file held 'ensure: latest')"
    converges; come_from site app free same held
    for name in app free held; do build main $name 2; done
    build main same 1; plug
    packages '"*": {ensure: latest}' | manifest upgrade.yaml; applies upgrade.yaml
    has_text /opt/app 'main 2'; has_text /opt/free 'main 2'; come_from site same held
}
with apk
