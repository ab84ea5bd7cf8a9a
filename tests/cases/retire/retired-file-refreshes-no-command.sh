# A site trusts two authorities, and a command builds their bundle, as update-ca-certificates does. One authority leaves the site.
# Right: the command runs once, so that authority is no longer trusted.
. "$LIB/retire.sh"
mkdir /srv/trusted
authorities() {
    revision <<END; applies
- file: ["/srv/trusted/{{ Item }}.crt": {each: [$1], content: "{{ Item }}\n"}]
- exec: [bundle: {provider: shell, command: cat /srv/trusted/* >/srv/bundle, refreshonly: true, subscribe: [$2]}]
END
}
authorities 'new, old' '"file#/srv/trusted/new.crt", "file#/srv/trusted/old.crt"'
authorities new '"file#/srv/trusted/new.crt"'
gone /srv/trusted/old.crt; has_text /srv/bundle new; stable
