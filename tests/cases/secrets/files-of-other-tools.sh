# A file of the repository is locked, not fetched, or in a format that ccm does not read.
# Right: it is refused as `secrets` and as a `source`, and both say what it is.
. "$LIB/repository.sh"
repository; mkdir tree
manifest <<'END'
- file:
    - /srv/one: {ensure: present, source: repo/secrets/gate.age}
    - /srv/tree: {ensure: directory, source: tree, recurse: true}
END
named() { printf "$2" | tee tree/file >repo/secrets/gate.age; refuses 1 "$1" repo/gate.yaml; }
copied() { refuses 1 "$1"; [ "$(grep -c "the source .*$1" out.txt)" = 2 ] || fail "not two errors of $1"; }
named git-crypt '\0GITCRYPT\0\377\376'; copied git-crypt
named 'Git LFS' 'version https://git-lfs.github.com/spec/v1\noid sha256:00\nsize 1\n'; copied 'Git LFS'
named ansible-vault '$ANSIBLE_VAULT;1.1;AES256\n3030\n'; copied ansible-vault
named 'has no data' 'a: 1\n'; applies; hides 'the source'
