# `keep` spells paths in other ways, and names lines whose file or account is dropped.
# Right: all that it names stays, and the rest goes.
. "$LIB/retire.sh"
need ssh-keygen
for name in bob kept root; do quietly ssh-keygen -t ed25519 -N '' -f $name; done
install -D -m 600 root.pub /root/.ssh/authorized_keys
mkdir /srv/real; ln -s real /srv/link; touch /srv/{lines,shared,other,anywhere}
revision <<END
$(files a b link/one real/two link/three dropped)
- file: [/srv/whole: {content: "on\n"}]
- user: [bob: {authorized_keys: [$(cat bob.pub)]}]
- line:
    - slashes: {path: /srv//lines, line: mine}
    - shared: {path: /srv/shared, line: mine}
    - not-shared: {path: /srv/other, line: mine}
    - third: {path: /srv/anywhere, line: mine}
    - cat /srv/anywhere: {path: /srv/other, line: label}
    - inner: {path: /srv/whole, line: "on"}
    - key: {path: /home/bob/.ssh/authorized_keys, line: $(cat kept.pub)}
END
applies
revision 'keep: ["file#/srv//a", "file#/srv/b/", "file#/srv/real/one", "file#/srv/link/tw*", "line#/srv//lines", "file#*shared", "file#*/srv/anywhere", "line#inner", "line#key"]' <<<"$(files new)"
for _ in 1 2; do
    applies; there /srv/{a,b,real/one,real/two,whole}; gone /srv/{dropped,real/three}; has_text /srv/lines mine
    has_text /srv/shared mine; has_text /srv/anywhere mine; has_text /srv/other ''
    has_text /home/bob/.ssh/authorized_keys "$(cat kept.pub)"
done
