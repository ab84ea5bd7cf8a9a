# On a diskless Alpine, a site installs a script and unpacks an archive, and later removes the script.
# Right: lbu saves the script until it is removed. The archive is not saved, and the run says so although it commits.
. "$LIB/alpine.sh"
diskless; mkdir tool; echo 1 >tool/version; tar -czf tool.tar.gz tool
with_commit <<'END'
- file: [/usr/local/bin/backup: {content: "#!/bin/sh\n", mode: "0755"}]
- archive: [/usr/local/tool.tar.gz: {url: tool.tar.gz, extract_parent: /usr/local/opt}]
END
has_text /etc/apk/protected_paths.d/ccm.list +usr/local/bin/backup
grep -q 'does not save /usr/local/opt.*changes-in-ram' out.txt || fail "the archive is lost silently"
with_commit <<<'- file: [/usr/local/bin/backup: {ensure: absent}]'
has_text /etc/apk/protected_paths.d/ccm.list ''
