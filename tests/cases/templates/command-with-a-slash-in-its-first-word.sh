# The first word of each command has a slash, but does not start with one. One command is the text of a script of the site.
# Right: all run, and a program that the home lacks is a plain "no".
. "$LIB/counted.sh"
printf '#!/bin/sh\necho 3\n' >version.sh; install -D version.sh ~/bin/version; install -D version.sh '/opt/my app/version'; echo 3 >/srv/n
strict <<'END'
- file:
    - /srv/out:
        content: >-
          {{ output('~/bin/version') }} {{ output('$HOME/bin/version') }} {{ output(shellQuote('/opt/my app/version')) }}
          {{ output('</srv/n cat') }} {{ output(file('version.sh')) }} {{ output(['root/bin/version']) }} {{ succeeds('~/bin/none') }}
END
applies; has_text /srv/out '3 3 3 3 3 3 false'
