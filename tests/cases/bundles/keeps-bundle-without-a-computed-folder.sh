# A checkout under the umask 077 has a .env. Another manifest computes the path of a role that only other machines use.
# Right: both bundles are made, and apply.
. "$LIB/marked-site.sh"
trust_key; umask 077; site first; echo PORT=80 >site/.env; sign site.ccm
mkdir -p roles/modem; manifest roles/modem/manifest.yaml <<<'- file: [/etc/modem: {content: x}]'
manifest nas.yaml <<'END'
- apply: ["{{ Item }}": {each: [roles/modem], control: {if: "fileExists('/dev/ttyUSB0')"}}]
- file: [/etc/mark: {content: second}]
END
ends 0 ccm bundle create nas.yaml -o nas.ccm --key site.key; grep -q unsent-file out.txt || fail "no warning about the role"
umask 022; applies site.ccm; has_text /etc/mark first; applies nas.ccm; has_text /etc/mark second
