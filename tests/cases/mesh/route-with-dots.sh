# The mesh serves git.example.org from one of its machines.
# Right: that name gets no suffix, is in /etc/hosts once, and resolves. An address, or the full name of another entry, is refused.
need getent
record() { printf '%s\n' 'machines: {nas: {address: 10.20.0.2, modules: [network]}}' "routes: {$1}" 'suffix: mesh.example' >mesh.yaml; }
record 'git.example.org: nas, files: nas, www.nas.mesh.example: nas'
ends 0 ccm mesh render nas network/node-names
has_text out.txt "$(printf '10.20.0.2 %s\n' 'nas.mesh.example nas' 'files.mesh.example files' git.example.org www.nas.mesh.example)"
ends 0 ccm mesh apply --node nas
ends 0 getent hosts git.example.org; has_text <(xargs <out.txt) '10.20.0.2 git.example.org'

refused() { record "$2"; ends 1 ccm mesh check; grep -q "$1.*mesh.yaml:2" out.txt || fail "$2: $(cat out.txt)"; }
for name in 10.20.0.9 '"10.1"' 10.0x1 git.example.org. .org '"*.example.org"' '"git example.org"' "$(printf 'abc.%.0s' {1..63})org"; do
    refused 'or a full name' "$name: nas"
done
for routes in 'NAS.Mesh.Example: nas' 'files.mesh.example: nas, files: nas' 'files: nas, files.mesh.example: nas' 'a.org: nas, A.org: nas'; do
    refused 'is already used' "$routes"
done
