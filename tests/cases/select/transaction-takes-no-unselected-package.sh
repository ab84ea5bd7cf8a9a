# A version of a program needs the same version of its library, which is not the newest. The user selects only the program.
# Right: it fails, and the library's resource does not join the transaction. With both selected, both are upgraded.
. "$LIB/apt.sh"
empty_apt
for version in 1 2 3; do deb main lib $version; deb main app $version "Depends: lib (= $version)"; done
publish main; quietly apt-get update; quietly apt-get -y install app=1 lib=1
manifest <<'END'
- package: [app: {ensure: "2"}]
- file: [/srv/between: {ensure: present}]
- package: [lib: {ensure: "2"}]
END
refuses 4 'package#app' m.yaml --select 'package#app'
installed lib 1 || fail "the unselected package has changed"
applies m.yaml --select 'package#*'
installed lib 2 && installed app 2 || fail "the packages are not upgraded"
