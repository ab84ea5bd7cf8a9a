# The user's key is where docs/sites.md puts it, and the user pastes that page's commands that edit a secret.
# Right: the secret is changed, and no plain copy stays. If a step fails, the encrypted file stays as it is.
. "$LIB/recipes.sh"
need age
recipe sites 'View, edit or re-key a secret'
identity=~/.config/choria/ccm/identity
mkdir -p "${identity%/*}"; quietly age-keygen -o "$identity"; age-keygen -y "$identity" >recipients.txt
echo 'data: { web_token: "s3cret" }' | age -R recipients.txt -o nas.age
manifest nas.yaml <<<'- file: [/srv/token: {mode: "0600", content: "{{ Data.web_token }}"}]'
echo '  secrets: [nas.age]' >>nas.yaml
applies nas.yaml; has_text /srv/token s3cret
awk '/^```/ { if (fences++) exit; next } fences' page.txt | sed 's/^\$ //' >edit.sh
EDITOR='sed -i s/s3cret/changed/' ends 0 bash edit.sh
applies nas.yaml; has_text /srv/token changed
exits 1 grep -r web_token /run || fail "a plain copy stays"

cp nas.age before.age
for needed in "$identity" recipients.txt; do
    mv "$needed" away; bash edit.sh 2>out.txt; mv away "$needed"
    grep -q 'age: error' out.txt && cmp nas.age before.age || fail "without $needed, the secrets are lost: $(cat out.txt)"
    [ ! -e /run/plain.yaml ] || fail "without $needed, a plain copy stays"
done
