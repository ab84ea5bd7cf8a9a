# A file of sudoers is renamed, and its new text has a typo. The next revision corrects it.
# Right: the old file stays until the new one is written.
. "$LIB/retire.sh"
need visudo
rule() { revision <<<"- file: [/etc/sudoers.d/$1: {content: \"$2\\n\", mode: '0440'}]"; }
rule admins '%adm ALL=(ALL) ALL'; applies
rule 10-admins '%adm ALL=(ALL ALL'; refuses 4 visudo; there /etc/sudoers.d/admins
rule 10-admins '%adm ALL=(ALL) ALL'; applies; gone /etc/sudoers.d/admins; there /etc/sudoers.d/10-admins
