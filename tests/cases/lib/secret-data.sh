# Manifests that have secrets.

# add_secrets DATA: m.yaml gets these secrets. Its last key must be `ccm`.
add_secrets() { (umask 077; echo "data: $1" >secrets.yaml); echo '  secrets: [secrets.yaml]' >>m.yaml; }
# with_secrets [DATA] <<EOF: m.yaml has these resources and secrets; by default `password` and `login`.
with_secrets() { local usual='{password: correct-horse, login: admin}'; manifest; add_secrets "${1:-$usual}"; }
# is_private FILE: the file must have the password, and other users must be unable to read it.
is_private() {
    grep -q correct-horse "$1" || fail "$1 lacks the secret"
    exits 1 setpriv --reuid nobody --regid nogroup --clear-groups test -r "$1" || fail "everybody can read the secret in $1"
}
