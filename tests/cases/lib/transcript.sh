# Commands that a page prints together with their output.

# block LANGUAGE: prints the blocks of that language in the Markdown on standard input.
block() { sed -n "/^\`\`\`$1/,/^\`\`\`\$/{/^\`\`\`/!p}"; }
# A terminal wraps long lines, and times differ.
words() { sed -E 's/^((Done|Failed): .*) in .*/\1/' | tr -s ' \n' ' '; }
# shows FILE CODE [WRAPPER...]: the commands after `$ ` in the file print the rest of it, and the last one ends with that code.
shows() {
    local command code
    while read -r command; do
        echo "\$ $command"
        "${@:3}" sh -c "${command/ccm apply/ccm apply --format report}" </dev/null 2>&1; code=$?
    done < <(sed -n 's/^\$ //p' "$1") >out.txt
    [ "$code" = "$2" ] && [ "$(words <"$1")" = "$(words <out.txt)" ] || fail "exit $code: $(cat out.txt)"
}
