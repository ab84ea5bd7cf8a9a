# `data` builds a list of maps. One member is a password, and another is a new text of public values.
# Right: the public one is written into a file that everybody can read.
. "$LIB/secret-data.sh"
with_secrets '{db: {USER: backup, PASSWORD: correct-horse}}' <<<'- line: [/etc/hosts: {line: "10.0.0.5 {{ Data.all[0].host }}"}]'; chmod 644 /etc/hosts
cat >>m.yaml <<'END'
data:
  sites: [shop]
  all: "{{ map(Data.sites, ({host: # + '.lan', password: Data.db.PASSWORD})) }}"
END
applies; grep -qx '10.0.0.5 shop.lan' /etc/hosts || fail "no line"
