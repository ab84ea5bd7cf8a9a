# Somebody adds a recipe to the cookbook, offline.md or rescue.md.
# Right: in an old section, the case of that section applies it. A new section needs a case in this folder, or a reason in not-run.txt.
. "$LIB/recipes.sh"
# uncovered: prints the sections that are neither run nor listed after <, and names that are not sections after >.
uncovered() {
    for page in cookbook offline rescue; do
        awk -v page=$page '/^```/ { in_block = !in_block }
            !in_block && /^#/ { sub(/^#+ /, ""); heading = $0; next }
            NF { print page, heading }' "$PAGES/$page.md"
    done | sort -u >sections.txt
    {
        sed -nE "s/^ *recipe (cookbook|offline|rescue) ['\"]?([^\$]*[^'\"])['\"]?\$/\1 \2/p" "$DATA"/*.sh | sort -u
        sed -n 's/: ..*//p' "$DATA/not-run.txt"
    } | sort | diff sections.txt - | grep '^[<>]'
}
[ -z "$(uncovered)" ] || fail "neither run nor in not-run.txt (<), or not a section (>): $(uncovered)"
for case in "$DATA"/*.sh; do
    awk '/^ *recipe / { if (is_open) exit; is_open = 1 } /(^ *|; )changed_only( |$)/ { is_open = 0 } END { exit is_open }' "$case" ||
        fail "${case##*/} has a recipe without changed_only"
done

mkdir pages; cp "$PAGES"/{cookbook,offline,rescue}.md pages; PAGES=/case/pages
printf '%s\n' '## New' '```yaml not run: an excerpt' '- file:' '    - /srv/one: { ensure: directory }' '```' \
    '```yaml not run: an excerpt' '# A comment is not a heading.' '- file:' '    - /srv/two: { ensure: directory }' '```' >>pages/offline.md
[ "$(uncovered)" = '< offline New' ] || fail "a new section gives: $(uncovered)"
(recipe offline New; applies) && [ -d /srv/one ] && [ -d /srv/two ] || fail "not all blocks of a section are applied"
