# A template without an ending such as .templ is misspelt, or is reached through `..`.
# Right: its name never becomes the content of the file without a word.
# Tier: slow
. "$LIB/levels.sh"
mkdir -p site/templates; echo 'Port {{ 22 }}' | tee shared.conf >site/templates/sshd_config; cd site || exit
data='name: sshd_confg, path: templates/strict.conf, shared: ../shared.conf, host: example.org, word: hello'
content() { writes "content: \"{{ $1 }}\""; }
for call in "template('templates/sshd_confg')" "jet('sshd.conf')" "'sshd.conf' | template()" "trim(template('../sshd'))" \
    "template('templates/' + Data.name)" "template(Data.name + '.conf')" 'template(Data.path)' "template(true ? 'templates/a' : 'b')"; do
    content "$call"; echo working >/srv/out; is error 'no such file'; wrote working
done
content "template('mtod')"; is stop 'no template mtod'
content 'template(Data.host)'; is plain 'no template'; wrote example.org
for call in "template('../shared.conf')" 'template(Data.shared)'; do content "$call"; is silent ''; wrote 'Port 22'; done
content 'template(Data.word)'; is silent ''; wrote hello
content "template(Data.path) + ''"; is silent ''; wrote templates/strict.conf
content "jet('%%Data.word%%', '%%', '%%')"; is silent ''; wrote hello
