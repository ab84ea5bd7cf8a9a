# An archive was unpacked and removed by `cleanup`. The user then gives it an `owner`.
# Right: the run fails while the files have their old owner, and succeeds once a resource gives them the new one.
mkdir tool; echo 1 >tool/version; tar -czf tool.tar.gz tool
unpacks() {
    printf '%s\n' "- archive: [/srv/tool.tar.gz: {url: tool.tar.gz, extract_parent: /srv, creates: /srv/tool/version, cleanup: true, $1}]" "${@:2}" | manifest
}
unpacks ''; applies; chown daemon /srv/tool/version; stable; chown root /srv/tool/version
unpacks 'owner: nobody'; refuses 4 'keep their old owner'
unpacks 'owner: nobody' '- file: [/srv/tool: {ensure: directory, owner: nobody, recurse: true}]'
applies; has_owner /srv/tool/version nobody; stable
