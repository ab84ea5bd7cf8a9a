# A manifest applies another one, and the output goes to a file, as with cloud-init, cron or ssh. A resource of the child ends when
# the notice "still running" is due: its command holds ccm, as a stalled SD card would.
# Right: the run goes on to its end, in each format.
# Tier: slow
cat >slow.sh <<'END'
#!/bin/sh
kill -STOP $PPID
(sleep 2; kill -CONT $PPID) >/dev/null 2>&1 &
END
chmod +x slow.sh
manifest role.yaml <<END
- exec: [$PWD/slow.sh: {}]
- file: [/srv/last: {ensure: present, content: done}]
END
echo '- apply: [role.yaml: {}]' | manifest
for format in log json report; do
    rm -f /srv/last
    CCM_NOTICE_AFTER=1s applies --format $format m.yaml
    [ -e /srv/last ] || fail "$format: the rest of the role was not applied"
done
