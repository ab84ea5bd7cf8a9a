# A role is applied twice, and calls a sibling. The user selects by alias, path, wildcard, and by names with `#` and a comma.
# Right: each reference creates exactly its files. A wrong one is explained, and so are flags that do not go with --select.
mkdir -p roles/{site,tls}
manifest roles/site/manifest.yaml <<'END'
- file: ["/srv/{{ Data.name }}": {ensure: present, alias: page}]
- apply: [../tls: {data: {name: "{{ Data.name }}"}}]
END
manifest roles/tls/manifest.yaml <<<'- file: ["/srv/{{ Data.name }}.pem": {ensure: present}]'
manifest <<'END'
- apply: [roles/site/manifest.yaml: {each: [blog, shop], alias: "{{ Item }}", data: {name: "{{ Item }}"}}]
- file: ["/srv/a,b": {ensure: present}, "/srv/c#d": {ensure: present}]
END
creates() {
    applies m.yaml --select "$1"
    [ "$(cd /srv && echo *)" = "$2" ] || fail "$1 has created $(cd /srv && echo *)"
    rm /srv/*
}
creates shop 'shop shop.pem'
creates 'apply#blog' 'blog blog.pem'
creates ./roles/site/ 'blog blog.pem shop shop.pem'
creates roles/tls 'blog.pem shop.pem'
creates 'tl*' 'blog.pem shop.pem'
creates '*#page' 'blog shop'
creates 'file#/srv/shop.pem' shop.pem
grep -q 'apply#shop.* changed' out.txt && exits 1 grep -q blog out.txt || fail "wrong roles are shown: $(cat out.txt)"
grep -q 'manifest=roles/site/manifest.yaml resources=1 changed=1' out.txt || fail "the role counts its other file: $(cat out.txt)"
creates 'file#/srv/a,b' a,b
creates 'file#/srv/c#d' 'c#d'
creates '*#*' 'a,b blog blog.pem c#d shop shop.pem'
refuses 1 'did you mean site?' m.yaml --select stie
refuses 1 'its own --select' m.yaml --select blog,shop
for wrong in '' / ite 'file#' '#'; do refuses 1 'matches nothing' m.yaml --select "$wrong"; done
refuses 1 'cannot be used with --render' m.yaml --select shop --render
refuses 1 'or --report-to' m.yaml --select shop --report-to kv://STATUS
[ -z "$(ls /srv)" ] || fail "a refused run has created $(ls /srv)"
