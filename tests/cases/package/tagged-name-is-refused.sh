# The user adds a tagged repository, and wants one package from it, with apk's own spelling.
# Right: the package is installed, and a second run changes nothing.
. "$LIB/apk-mirror.sh"
real_apk; offer main other 1-r0; offer testing tool 1-r0; echo "$WEB/main" >/etc/apk/repositories
manifest <<END
- line: [/etc/apk/repositories: {line: "@testing $WEB/testing"}]
- package: ["tool@testing"]
END
applies; has_version tool 1-r0; stable
