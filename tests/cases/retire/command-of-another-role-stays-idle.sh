# Two roles each have a command with the name `init`, and one of them is dropped. So is one of two applications of the second, while the other
# gets new data.
# Right: no other command runs.
. "$LIB/retire.sh"
for role in web app; do manifest $role.yaml <<END; done
- exec: [fetch: {command: "touch /srv/{{ Data.name }}.db", creates: "/srv/{{ Data.name }}.db"}]
- file: ["/srv/{{ Data.name }}.conf": {content: a, control: {if: Data.name == 'a' || Data.name == 'c'}}]
- exec: [init: {command: "touch /srv/{{ Data.name }}.ran", refreshonly: true, subscribe: [exec#fetch, "file#/srv/{{ Data.name }}.conf"]}]
END
apply() { echo "- apply: [$1.yaml: {data: {name: $2}}]"; }
{ apply web a; apply app b; apply app c; } | revision; applies; rm /srv/{a,b,c}.ran
apply app 'b, note: new' | revision; applies; gone /srv/{a,c}.conf /srv/b.ran
