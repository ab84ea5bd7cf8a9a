# Files of a clone without the key of git-crypt, and without Git LFS.
. "$LIB/slips.sh"
# locked FILE [BYTES]: as real ciphertext, it is not UTF-8.
locked() { { printf '\0GITCRYPT\0\377'; head -c "${2:-30}" /dev/zero; } >"$1"; }
pointer() { printf 'version https://git-lfs.github.com/spec/v1\noid sha256:%064d\nsize 9000\n' 1 >"$1"; }
# strict_site RESOURCE: m.yaml makes /srv/first, and then has that resource.
strict_site() { printf -- '- %s\n' 'file: [/srv/first: {ensure: present}]' "$1" | manifest; echo '  strict: true' >>m.yaml; }
