# `into: ini` sets values of git with `;`, and with backslashes that git does not know.
# Right: git reads each value whole, without a warning of ccm, and a second run changes nothing. A line that git cuts is repaired.
need git
# reads VALUE [AS]: git reads AS, or else the value itself, from a new file and from one with an old line.
reads() {
    manifest <<<"- file: [~/.gitconfig: {into: ini, values: {alias: {up: '$1', next: kept}}}]"
    for old in '' 'up = "old"' "up = $1"; do
        printf '[alias]\n\t%s\n\n' "$old" >~/.gitconfig
        applies; has_text <(grep -c level=WARN out.txt) 0; stable
        has_text <(git config --global alias.up 2>&1) "${2:-$1}"; has_text <(git config --global alias.next) kept
    done
}
reads '!f() { git pull; }; f'
reads '!git fetch ; git status'
reads '!echo a # b; true'
reads 'grep -E a\s+b'
reads '!grep \s a; true'
reads 'C:\new\dir'
reads '!echo \"a; b\"' '!echo "a; b"'
reads '!grep \"a\s\\b\"' '!grep "a\s\b"'
reads '"!grep \s; true"' '!grep \s; true'
# With its own quotes, git would cut or reject these.
reads '!f() { git commit -m "$1"; git push; }; f'
reads '!printf "%s\n" "a \"b\"" ; true'
reads '!echo "a;b" c#d'
reads 'pa"ss;word'
# git would drop these quotes.
reads '!f() { echo "a b" }'
reads 'commit -m "a b"'
reads '"/opt/my editor" -w'
reads '!printf "%s\n" "a" | tr -d " "'
# These are meant for git.
reads '"a b"' 'a b'
reads '!"git log -1"' '!git log -1'
reads 'log --format="%h;%s"' 'log --format=%h;%s'
reads 'a" "' 'a '
reads '!echo "\"a b\"" c' '!echo "a b" c'
reads '!grep "a\\*"' '!grep a\*'
