# A role with a slip is named by its absolute path, so the check before the run does not reach it.
# Right: the role changes nothing if it or its caller is strict. Without a shell, `rm` would get /srv/data.
mkdir -p /etc/site/role /srv/data
for strict in 'false true' 'true true' 'true false'; do
    echo "ccm: {strict: ${strict% *}, resources: [apply: [/etc/site/role: {}]]}" >m.yaml
    echo "ccm: {strict: ${strict#* }, resources: [exec: [tidy: {command: 'rm -rf /srv/cache && ls /srv/data'}]]}" >/etc/site/role/manifest.yaml
    refuses 4 'provider: shell'
    [ -d /srv/data ] || fail "with strict: $strict, the command has run"
done

# A role that only inherits `strict` may build its own source.
manifest /etc/site/role/manifest.yaml <<'END'
- exec: [touch /etc/site/role/built: {}]
- file: [/srv/built: {ensure: present, source: built}]
END
applies; [ -e /srv/built ] || fail "the role has not run"

# A slip after a command keeps that command from running. Without the slip, a source is judged after the command.
echo old >/etc/site/role/built
manifest /etc/site/role/manifest.yaml <<END
- exec: [truncate -s 0 /etc/site/role/built: {}]
- file: [/srv/rebuilt: {ensure: present, source: built, checksum: $(sha256sum </dev/null | cut -c1-64)}]
- exec: [tidy: {command: 'rm -rf /srv/cache && ls /srv/data'}]
END
refuses 4 'provider: shell'
has_text /etc/site/role/built old; [ -d /srv/data ] || fail "the command with the slip has run"
sed -i /tidy/d /etc/site/role/manifest.yaml
applies; [ -e /srv/rebuilt ] || fail "the role has not run"
