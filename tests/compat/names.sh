#!/usr/bin/env bash
# names.sh CCM: lists the interface that a binary declares, one name on each line.
set -euo pipefail
ccm=$1

# Commands, the places of their arguments, and flags. A flag with a value ends with `=`.
usage() {
    local text below
    text=$("$ccm" "$@" --help)
    echo ccm "$@"
    awk -v command="$(echo ccm "$@")" '
        /^[A-Z]/ { section = $1 }
        section == "Arguments:" && /^  [^ ]/ { print command ": argument " ++place " " $1 }
        section ~ /^Options/ && /^  -/ {
            sub(/^  /, ""); sub(/  .*/, ""); sub(/,/, "")
            for (i = 1; i <= NF; i++) if ($i ~ /^-/) print command " " $i ($NF ~ /^-/ ? "" : "=")
        }' <<<"$text"
    for below in $(sed -n '/^Commands:/,/^$/s/^  \([a-z][a-z-]*\).*/\1/p' <<<"$text"); do
        usage "$@" "$below"
    done
}
usage

# No usage lists these.
for call in info r reg 'ensure pkg' 'ensure svc' 'hiera resolve' registration\ {c,delete,q} \
    session\ {create,start} --help-{reference,schemas,man,man-pages} --completion-script-{bash,zsh,fish}; do
    if "$ccm" $call --help >/dev/null 2>&1; then echo "ccm $call"; fi
done

# Properties and their words, configuration keys, variables, facts, exit codes and files.
"$ccm" --help-reference | awk -F ' *[|] *' '
    /^\f/ { page = substr($0, 2); sub(/[.]md$/, "", page); section = "" }
    /^## / && page != "facts" { section = " (" substr($0, 4) ")" }
    # An item of a list is read like a row of a table.
    /^- `/ && page ~ /^(configuration|environment|exit-codes|facts|files)$/ { sub(/^-/, "|"); sub(/`: /, "` | ") }
    /^[|] `/ {
        if ($3 == "boolean") $3 = "true or false"
        sub(/` [*]$/, "", $2); gsub(/`/, "", $2)
        print page section ": " $2
        # Names with one meaning share a row.
        if (page ~ /^(facts|files|environment)$/) for (i = split($2, words, ", "); i > 0; i--) print page section ": " words[i]
        if (NF == 5 && $3 ~ /^([a-z_]+, )*[a-z_]+ or [a-z_]+$/) {
            count = split($3, words, /, | or /)
            for (i = 1; i <= count; i++) print page section ": " $2 " = " words[i]
        }
    }'
