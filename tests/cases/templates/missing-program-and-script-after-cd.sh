# A manifest asks whether a program is installed, and calls a script after a `cd`.
# Right: a missing program is a plain "no", and the script runs.
. "$LIB/counted.sh"
printf '#!/bin/sh\necho 3\n' >/opt/version.sh; chmod +x /opt/version.sh
strict <<'END'
- file:
    - /srv/out:
        content: "{{ succeeds('no-such --version') }} {{ output(['/opt/no/such'], 'none') }} {{ output('cd /opt && ./version.sh') }} {{ output('. /opt/version.sh') }}"
END
applies; has_text /srv/out 'false none 3 3'
