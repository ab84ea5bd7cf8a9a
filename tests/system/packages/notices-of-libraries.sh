# The licences of the libraries, for both editions.
# Right: the tarball, the packages of Debian and Alpine, and the file beside those of OpenWrt have the same
# text. It covers the bill of materials, which lists only what the edition links.
. "$DATA/lib.sh"
need jq
version=$(readlink /files/old)
for edition in old/ccm labels/ccm-mini; do
    name=${edition#*/} stem=/files/$edition-$version
    notices=$stem.THIRD-PARTY-LICENSES

    ends 0 tar -xf "$stem-x86_64-unknown-linux-musl.tar.gz"
    ends 0 cmp "$notices" "$name-$version-x86_64-unknown-linux-musl/THIRD-PARTY-LICENSES"
    ends 0 dpkg -x "/files/${edition}_${version}_amd64.deb" "$name"
    ends 0 cmp "$notices" "$name/usr/share/doc/$name/THIRD-PARTY-LICENSES"
    grep -q "/usr/share/doc/$name/THIRD-PARTY-LICENSES" "$name/usr/share/doc/$name/copyright" || fail "$name: copyright does not name the file"
    with_apk x86_64
    quietly $add --no-scripts "$stem-r0.x86_64.apk"
    ends 0 cmp "$notices" "/usr/share/licenses/$name/THIRD-PARTY-LICENSES"

    # A holder of a copyright from each kind of source: musl, zig, LLVM, Rust, Unicode, and crates with and without a text.
    for holder in 'Rich Felker' 'Zig contributors' 'LLVM Project' 'Rust Project Developers' 'Unicode, Inc' 'Carl Lerche' 'Devon Govett'; do
        grep -q "$holder" "$notices" || fail "$name: no notice of $holder"
    done
    for model in 'The Go Authors' 'José Santos' 'Anton Medvedev' 'Josh Baker' 'Chen Yuheng' 'WAKAYAMA shirou'; do
        grep -q "^Copyright .*$model" "$notices" || fail "$name: no notice of $model"
    done
    ! grep -E '/\.cargo/|/\.rustup/|site-packages' "$notices" "$stem.cdx.json" || fail "$name: a path of the building machine"

    [ "$(jq -r .metadata.component.name "$stem.cdx.json")" = "$name" ] || fail "$name has the bill of another edition"
    jq -r '.components[] | "\(.name) \(.version)"' "$stem.cdx.json" >"$name.list"
    for library in musl rust-std compiler_builtins hashbrown llvm-libunwind zig-runtime unicode-data nix ccm-core; do
        grep -q "^$library [0-9]" "$name.list" || fail "$name: the bill lacks $library"
    done
    ! grep -E '^(syn|serde_derive|cc|gimli|Go) ' "$name.list" || fail "$name: the bill lists what is not linked"
    while read -r library; do
        grep -q "^$library, " "$notices" || fail "$name: no text for $library"
    done < <(grep -v '^ccm-' "$name.list")
done

grep -q '^webpki-roots ' ccm.list || fail "the bill of ccm lacks the root certificates"
! grep -E '^(ring|rustls|webpki-roots) ' ccm-mini.list /files/labels/*.THIRD-PARTY-LICENSES || fail "ccm-mini has no TLS"
for file in LICENSE-BoringSSL LICENSE-other-bits third_party/fiat/LICENSE; do
    grep -q "^ring .*, $file$" /files/old/*.THIRD-PARTY-LICENSES || fail "ring lacks $file"
done
