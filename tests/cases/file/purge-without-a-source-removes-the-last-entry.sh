# The last entry leaves a purged folder, which a command follows by a wildcard.
# Right: the file goes although the run manages nothing there, and the command is refreshed once.
. "$LIB/retire.sh"
entries() {
    manifest <<END
- file:
    - /srv/conf.d: {ensure: directory, purge: true}
    - "/srv/conf.d/{{ Item }}": {each: [$1], content: x}
- exec: [load: {provider: shell, command: "echo has \$(ls /srv/conf.d) >>/srv/loaded", refreshonly: true, subscribe: ["file#/srv/conf.d/*"]}]
END
}
entries blog; applies
entries ''; applies; gone /srv/conf.d/blog
stable; has_text /srv/loaded $'has blog\nhas'
