# A single manifest lists folders with glob(), and is packed as a bundle.
# Right: only the matches are packed. The bundle gives the local result, or ccm warns or fails.
mkdir -p site/{files,empty} /etc/choria/ccm/keys; touch site/{top.sh,private} site/files/{a.sh,b.sh,private}
quietly ccm bundle keygen -s key -p /etc/choria/ccm/keys/site.pub
# packs CODE LIST [RESOURCE]: packing a manifest that writes the list must end with that code.
packs() {
    printf '%s\n' "- file: [/srv/list: {ensure: present, content: \"{{ $2 | join(' ') }}\"}]" "${3:-}" | manifest site/m.yaml
    ends "$1" ccm bundle create site/m.yaml -o site.ccm --key key
}
says() { grep -qF -- "$1" out.txt || fail "no '$1' in: $(cat out.txt)"; }
gives() { applies site.ccm; has_text /srv/list "$1"; }

packs 0 "concat(glob('*.sh'), glob('files/*.sh'), glob('files/.*'), glob('empty/*'))"
exits 1 grep -i warn out.txt && exits 1 grep private site.ccm || fail "a warning, or a file too many"
gives 'top.sh files/a.sh files/b.sh'

packs 0 "glob('files/a*')" '- file: [/srv/copy: {ensure: directory, source: files, recurse: true}]'
gives files/a.sh; [ "$(ls -A /srv/copy)" = "$(ls -A site/files)" ] || fail "the copy differs"

packs 0 "concat(glob('files/a*'), glob(lower('files/b*')))"; says 'files/b.sh would not be sent'
refuses 4 'the matches were not sent' site.ccm

packs 0 "concat(['[[', '\\\\''], glob('files/a*'))"; gives "[[ ' files/a.sh"

mkdir site/t; echo 'for name in glob("*"): print(<< 1 >>)' >site/t/a.py
packs 0 "[\`in glob('*')\`]" '- scaffold: [/srv/t: {source: t, left_delimiter: "<<", right_delimiter: ">>"}]'
exits 1 grep private site.ccm || fail "plain text has sent a file"

echo b.sh >site/.ccmignore
packs 0 "glob('files/*.sh')"; says 'files/b.sh is listed in .ccmignore'; gives files/a.sh
packs 0 "glob('files/*.sh')"; says '[unsent-file]'; echo '  allow_warnings: [unsent-file]' >>site/m.yaml
ends 0 ccm bundle create site/m.yaml -o site.ccm --key key; exits 1 grep -i warn out.txt || fail "an allowed warning"
packs 0 "glob('files/' + '*.sh')"; says 'files/b.sh would not be sent'
packs 0 "glob('files/' + output('echo b') + '.sh')"; says 'files/b.sh is listed in .ccmignore'

packs 1 "glob('fiels/*')"; says 'cannot send fiels'
ln -s /etc/profile site/files/c.sh; packs 1 "glob('files/*.sh')"; says 'c.sh -> /etc/profile leads out of the site'
