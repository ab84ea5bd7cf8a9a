# Revisions of a site with `retire`, and what they leave.

# revision [KEY: VALUE] <<EOF: m.yaml, or $TO, has these resources. It retires as the site lora, or $SITE.
revision() { manifest "${TO:-m.yaml}"; echo "  retire: {site: ${SITE:-lora}${1:+, $1}}" >>"${TO:-m.yaml}"; }
# revision_with [RESOURCES]: a revision with these resources, and one file that always stays.
revision_with() { printf '%s\n' '- file: [/etc/station.conf: {content: on}]' "$@" | revision; }
# files NAME...: prints a resource that writes these files in /srv.
files() { echo "- file: [\"/srv/{{ Item }}\": {each: [$(IFS=,; echo "$*")], content: \"{{ Item }}\"}]"; }
# reports TEXT...: one line of the last run must have all these texts.
reports() {
    local lines text; lines=$(cat out.txt)
    for text; do lines=$(grep -F -- "$text" <<<"$lines") || fail "no line has '$*' in: $(head -n 4 out.txt)"; done
}
gone() { for path; do [ ! -e "$path" ] && [ ! -L "$path" ] || fail "$path is still there"; done; }
there() { for path; do [ -e "$path" ] || [ -L "$path" ] || fail "$path is gone"; done; }
