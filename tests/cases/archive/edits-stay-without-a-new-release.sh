# The user has edited unpacked files. Two roles store their archives under one name, two archives are cut down to save room, and one is pinned by
# its checksum. Others equal their source, were cleaned up, or have lost their source.
# Right: none is unpacked again, with or without ccm's records.
mkdir -p /data build x y
names=(x y empty stub pinned equal cleaned gone)
for name in "${names[@]}"; do mkdir "build/$name"; echo "$name" >"build/$name/run"; tar czf "$name.tgz" -C build "$name"; done
entry() { echo "/data/${3:-$1}.tgz: {url: $1.tgz, extract_parent: /opt, creates: /opt/$1/run, $2}"; }
for role in x y; do mv $role.tgz $role; manifest $role/manifest.yaml <<<"- archive: [$(entry $role '' download)]"; done
manifest <<END
- apply: [x: {}, y: {}]
- archive:
    - $(entry empty)
    - $(entry stub)
    - /data/plain.tgz: {url: stub.tgz}
    - $(entry pinned "checksum: '$(sha256sum <pinned.tgz | cut -c1-64)'")
    - $(entry equal)
    - $(entry cleaned 'cleanup: true')
    - $(entry gone | sed 's,url: ,url: /case/,')
END
applies
for name in "${names[@]}"; do has_text "/opt/$name/run" "$name"; echo edited >"/opt/$name/run"; done
: >/data/empty.tgz; echo unpacked | tee /data/stub.tgz >/data/plain.tgz; rm gone.tgz; echo newer >build/pinned/run; tar czf pinned.tgz -C build pinned
stable; rm -r /var/lib/ccm; stable
for name in "${names[@]}"; do has_text "/opt/$name/run" edited; done
