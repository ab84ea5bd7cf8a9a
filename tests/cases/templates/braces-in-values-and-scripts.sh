# A script has the shell's ${Item} and ${…/Data}. A value that was read has ccm's braces, and template() fills in a path.
# Right: none of them is refused.
. "$LIB/counted.sh"
printf 'Hello {{ Data.name }}' >/srv/greeting; mkdir /srv/pi
strict <<'END'
- file:
    - /srv/out:
        content: |
          {{ output('for Item in a; do echo ${Item} ${DISK:-/mnt/Data}; done') }}
          {{ succeeds(['grep', '-qF', file('/srv/greeting'), '/srv/greeting']) }}
        control:
          if: fileExists(template('/srv/{{ Data.user }}'))
END
echo 'data: {user: pi}' >>m.yaml
works
has_text /srv/out $'a /mnt/Data\ntrue'
