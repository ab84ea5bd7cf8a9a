# One site with a secret, a private source and a readable file goes to a target of --host as a trial, into an image, and to the agent.
# Right: the same files are closed everywhere, and the readable file never gets the secret.
# Tier: slow
. "$LIB/secret-data.sh"
. "$LIB/ssh.sh"
mkdir site; cd site || exit; (umask 077; echo key >key); echo text >plain
with_secrets <<'END'
- file:
    - /srv/secret: {content: "{{ Data.password }}"}
    - /srv/key: {source: key}
    - /srv/plain: {source: plain}
    - /srv/readable: {content: "{{ Data.password }}", control: {if: "fileExists('/srv/readable')"}}
END
mv m.yaml manifest.yaml; cd ..
mkdir -p /opt/image/{srv,etc}; echo old >/opt/image/srv/readable
refuses 4 'everybody can read /srv/readable' --root /opt/image site
has_modes '600 600 644' /opt/image/srv/{secret,key,plain}; has_text /opt/image/srv/readable old

echo "{manifests: [$PWD/site/manifest.yaml]}" >agent.yaml
ccm agent --config agent.yaml >agent.log 2>&1 & agent=$!
within 20 test -e /srv/plain || fail "the agent writes nothing: $(tail -n 1 agent.log)"
kill $agent; wait $agent; has_modes '600 600 644' /srv/{secret,key,plain}

target box 2201; there=/proc/$(cat /opt/log/box.pid)/root/srv
applies --host box --confirm-within 10m site; has_modes '600 600 644' $there/{secret,key,plain}
