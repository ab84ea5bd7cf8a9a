# with_secrets <<EOF: m.yaml has these resources, and the secrets `password` and `login`.
with_secrets() {
    (umask 077; echo 'data: {password: correct-horse, login: admin}' >secrets.yaml)
    manifest; echo '  secrets: [secrets.yaml]' >>m.yaml
}
