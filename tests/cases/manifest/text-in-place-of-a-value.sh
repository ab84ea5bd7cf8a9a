# A name, a file's name or half a value stands where the author has meant the value.
# Right: each slip is reported, and the right manifest beside it is silent.
# Tier: slow
. "$LIB/levels.sh"
data='port: 80'
writes 'content: Data.port'; is stop 'is treated as plain text'
writes 'content: "port [[ Data.port ]]\n"'; is stop 'Data.port is treated as plain text'
writes 'content: "[[ Data.port ]]", template: false'; is silent ''
writes 'content: Data.txt, control: {if: Data.port > 1}'; is silent ''
writes 'content: "[[ -f a ]] && echo {{ Data.port }}"'; is silent ''
writes "content: \"{{ jet('[[ Data.port ]]') }}\""; is silent ''; wrote 80

echo '[[ Data.port ]]' >conf.jet
writes 'content: conf.jet'; is stop 'only the name of a file'
writes 'content: conf.jet, template: false'; is silent ''
writes 'content: example.org'; is silent ''
writes 'source: conf.jet'; is stop 'copies it as it is'
writes 'source: conf.jet, template: false'; is silent ''
writes "content: \"{{ jet(file('conf.jet')) }}\""; is silent ''; wrote 80
manifest <<<'- file: [/srv/conf.jet: {ensure: present, source: conf.jet}]'; is silent ''

data='ip: 10.0.7,5'; writes 'content: "{{ Data.ip }}"'; is stop 'key without a value'
data='on: true, set: {a, b}'; writes 'content: a, control: {if: Data.on}'; is silent ''
writes 'content: a'; printf 'x-servers:\n  - 10.0.0.1,\n' >>m.yaml; is plain 'comma at the end'
writes 'content: a'; printf 'x-texts:\n  - Dear all,\n  - anna,,,\n' >>m.yaml; is silent ''

data=; writes 'mode: "0600", content: "{{ Data.key }}"'; install -m 600 /dev/null s.yaml
secret() { printf 'data:\n  key: %b\n' "$1" >s.yaml; is "$2" 'YAML drops a part' --hiera s.yaml; }
secret 'correct #horse' stop
secret '&correct horse' stop
secret 'correct # for the guests' silent
secret '"correct" #guests' silent
secret '&first correct\n  again: *first' silent
