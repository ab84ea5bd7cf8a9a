# Programs that count their calls, and strict manifests that run them.

# program NAME [SCRIPT]: /opt/NAME runs the script.
program() {
    printf '#!/bin/sh\nPATH=/usr/bin:/bin\necho x >>/opt/%s.calls\n%s\n' "$1" "${2:-}" | install /dev/stdin "/opt/$1"
    : >"/opt/$1.calls"
}
has_calls() { [ "$(wc -l <"/opt/$1.calls")" = "$2" ]; }
# calls NAME COUNT: the program must have run so often.
calls() { has_calls "$@" || fail "$1 ran $(wc -l <"/opt/$1.calls") times, not $2"; }
# strict <<EOF: as `manifest`, with `strict`.
strict() { manifest; echo '  strict: true' >>m.yaml; }
