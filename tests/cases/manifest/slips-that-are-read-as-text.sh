# A quote, colon, space or brace is lost, and what remains is valid text.
# Right: each is reported, and the spelling that the warning names ends it.
# Tier: slow
. "$LIB/slips.sh"
data() { manifest <<<'- file: [/srv/a: {ensure: present, content: "{{ toJSON(Data.a) }}"}]'; printf 'data:\n  a: %b\n' "$1" >>m.yaml; }
for slip in 'v2"' 'a, b]' '{tls:true}' '{tls true}' '"{ upper(Facts.x) }}"' '"{% if Facts.x %}"'; do
    data "$slip"; stop m.yaml:5
done
data '|\n    <<<<<<< HEAD'; stop m.yaml:6
for slip in '\n    room:east' '\n    - one\n      two'; do data "$slip"; warning m.yaml:6; done
for right in "'v2\"'" 'echo "a"' '{a, b}' '\n    https://example.org' '\n    - "one\n      two"' '"{{ `{% if Facts.x %}` }}"'; do
    data "$right"; silent
done
manifest <<<'- file: ["/srv/{ Item }}": {ensure: present, each: [a]}]'; refuses 1 'plain text'
manifest <<<'- file: [/srv/a: {ensure: present, content: "$ Data.port }"}]'; refuses 1 'plain text'
manifest <<<'- file: [/srv/a: {ensure: present, content: "{% if Data.x %}", template: false}]'; silent
manifest <<<'- exec: [default: {command: /bin/true}, /bin/echo: {}]'; stop '`defaults`'
sed -i 's/default/"&"/' m.yaml; silent
echo 'stage: prod"' >facts.yaml; warns facts.yaml:1 --facts facts.yaml m.yaml
