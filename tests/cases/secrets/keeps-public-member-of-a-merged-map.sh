# `data` merges a public map with a map of `secrets`. A new file gets only a public member.
# Right: everybody can read the file.
. "$LIB/secret-data.sh"
with_secrets '{db: {USER: backup, PASSWORD: correct-horse}}' <<<'- file: [/etc/app.conf: {content: "host = {{ Data.all.HOST }}\n"}]'
echo 'data: {public: {HOST: nas}, all: "{{ fromPairs(concat(toPairs(Data.public), toPairs(Data.db))) }}"}' >>m.yaml
applies; has_text /etc/app.conf 'host = nas'; has_modes 644 /etc/app.conf
