# A manifest sets only the mode of /var/log/lastlog, which is sparse and huge where user numbers are high.
# Right: a dry run with --diff, a run with a journal and its undo are as quick as a plain run, since no content changes.
truncate -s 8T /var/log/lastlog; touch -d yesterday /var/log/lastlog; chmod 664 /var/log/lastlog
echo '- file: {name: /var/log/lastlog, ensure: present, mode: "0660"}' | manifest
has_mode() { [ "$(stat -c %a /var/log/lastlog)" = "$1" ] || fail "the mode is not $1"; }
ends 2 ccm apply m.yaml --noop --diff --detailed-exitcodes; has_mode 664
ends 0 ccm apply m.yaml --undoable; has_mode 660
ends 0 ccm undo; has_mode 664

# The old mode must not expose what was written under the new mode.
applies m.yaml --undoable
printf secret | dd of=/var/log/lastlog conv=notrunc status=none
ends 1 ccm undo; has_mode 660
