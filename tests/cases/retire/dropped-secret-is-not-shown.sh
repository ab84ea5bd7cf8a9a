# A site drops a secret together with the things that have it. Some had it before it became a secret.
# Right: no diff or event of their retirement shows it. The diff of a file without a secret is complete.
. "$LIB/retire.sh"
. "$LIB/secret-data.sh"
touch /srv/lines /srv/shared /srv/horse-5
# site WORD...: the five things have these words.
site() {
    revision <<END
- line: [late: {path: /srv/lines, line: "pw=$1"}]
- file:
    - /srv/late: {content: "pw=$2\n", mode: "0644"}
    - /srv/public: {content: "pw=$3\n", mode: "0644"}
    - /srv/shared: {into: block, content: "pw=$4\n", mode: "0644"}
    - /srv/plain: {content: "harmless\n"}
- link: [/srv/link: {target: "/srv/$5"}]
END
}
site horse-1 horse-2 none none none; applies
site '{{ Data.'{a,b,c,d,e}' }}'; add_secrets '{a: horse-1, b: horse-2, c: horse-3, d: horse-4, e: horse-5}'; applies
revision <<<"$(files kept)"
for flags in '--noop --format json' '--noop --diff' --diff; do
    ends 0 ccm apply m.yaml $flags
    if grep -q horse out.txt; then fail "$flags shows $(grep -o 'horse-.' out.txt)"; fi
done
reports -harmless; gone /srv/{late,public,link}; has_text /srv/lines ''
