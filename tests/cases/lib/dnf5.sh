# dnf 5, or dnf 4 with its words.
. "$LIB/package-managers.sh"

# as_dnf5: without dnf5, a wrapper gives dnf 4 the words of dnf 5.4. A source that is skipped gets no "Failed to download metadata".
as_dnf5() {
    command -v dnf5 >/dev/null || { mv /usr/bin/dnf /usr/bin/dnf.real; install /dev/stdin /usr/bin/dnf; } <<'END'
#!/bin/sh
dnf.real "$@" 2>/run/said; code=$?
sed -n 's/^ *- Curl error/>>> Curl error/p; s/.*Failed to download metadata.*/>>> Usable URL not found/p' /run/said >&2
[ $code = 0 ] || tail -n 1 /run/said >&2
exit $code
END
}
