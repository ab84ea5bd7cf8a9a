# A repository lacks a file, has a damaged one, or has a secret in the clear.
# Right: no bundle is made, and the error names the file. A folder whose manifest allows its clear secrets still works.
. "$LIB/roads.sh"
cp -a repo good
# after COMMAND TEXT: the command breaks the repository.
after() {
    (cd repo && eval "$1") || fail "setup: $1"
    stops "$2" bundle create repo/hosts/nas -o nas.ccm --key key
    [ ! -e nas.ccm ] || fail "a bundle was made after: $1"
    rm -r repo; cp -a good repo
}
for file in hosts/nas/manifest.yaml roles/mail/manifest.yaml data/all.yaml; do after "echo 'a: [' >>$file" $file; done
for file in roles/mail roles/mail/mail.jet data/all.yaml common.age; do
    after "rm -r $file" $file
    after "echo /$file >.ccmignore" .ccmignore
done
after 'sed -i s/shared_data/shared_dta/ hosts/nas/manifest.yaml' shared_dta
after "add nas <<<'- apply: [own-role: {}]'" own-role
after "add nas <<<'- file: [/srv/a: {ensure: present, source: own-file}]'" own-file
after "echo 'data: {token: a}' >common.age" 'is not encrypted'
after 'sed -i "s,../../data/all,/case/good/data/all," hosts/nas/manifest.yaml' 'relative path'

mkdir site; echo 'data: {token: lantern}' >site/clear.yaml; echo A=1 >site/.env; echo .env >.gitignore
manifest site/build.yaml <<<'- exec: [touch built: {}]'
manifest site/manifest.yaml <<'END'
- apply: [build.yaml: {}]
- file: [/srv/built: {ensure: present, source: built}, /srv/token: {ensure: present, content: "{{ Data.token }}"}]
END
echo '  secrets: [clear.yaml]' >>site/manifest.yaml
ends 1 ccm bundle create site -o site.ccm --key key
is 2 "$(grep -cE '(clear.yaml is not encrypted|.env is private).*packed-secret' out.txt)"
echo '  allow_warnings: [packed-secret]' >>site/manifest.yaml
ends 0 ccm bundle create site -o site.ccm --key key
applies site.ccm; has_text /srv/token lantern
