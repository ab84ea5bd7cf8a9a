# The site has written whole files of keys and of sudoers, and now manages single keys and lines in them.
# Right: the other grants go, also after a failed run, but never the last way in. A file that somebody has edited stays whole.
# Tier: slow
. "$LIB/retire.sh"
. "$LIB/admins.sh"
server_without_logins; for name in ann carl dan; do useradd $name; done
ann=$(public_key ann); bob=$(public_key bob); new=$(public_key new)
keys=/root/.ssh/authorized_keys; rules=/etc/sudoers.d/admins; all='ALL=(ALL) NOPASSWD: ALL'
whole() {
    rm -f $keys $rules
    revision <<END
- file: [$keys: {content: "$ann\\n$bob\\n", mode: '0600'}, $rules: {content: "ann $all\\ncarl $all\\n", mode: '0440'}]
END
    applies
}
# parts KEYS USERS [RESOURCE]
parts() {
    revision <<END
- user: [root: {authorized_keys: [$1]}]
- line: ["{{ Item }}": {each: [$2], path: $rules, line: "{{ Item }} $all"}]
${3:-}
END
}

whole; parts "$ann" ann; applies --noop m.yaml; reports "file#$keys" retire; lets_in root bob
applies; grep -qi warning out.txt && fail "$(grep -i warning out.txt)"
lets_in root ann; keeps_out root bob; has_sudo ann; lacks_sudo carl; has_modes '600 440' $keys $rules; stable
parts "$ann" dan; applies; lacks_sudo ann; has_sudo dan

whole; parts "$new" 'ann, dan' '- user: [eve: {groups: [missing]}]'; refuses 4 missing; lets_in root bob
parts "$new" 'ann, dan'; applies; has_text $keys "$new"; has_sudo ann; has_sudo dan; lacks_sudo carl; stable

whole; parts "'command=\"true\" $new'" ann; refuses 4 'last way in'; lets_in root ann

whole; public_key mine >>$keys; parts "$new" ann; applies; reports "file#$keys" 'only a part of it'; lets_in root mine
