# A user lists a folder that only root can read, or one below it.
# Right: an error, and not an empty list.
need setpriv
install -d -m 700 /srv/closed /srv/closed/below
for folder in /srv/closed /srv/closed/below; do
    manifest /srv/m.yaml <<<"- file: {name: '{{ Item }}', each: '{{ glob(\"$folder/*\") }}', ensure: absent}"
    chmod 644 /srv/m.yaml
    ends 1 setpriv --reuid 65534 --regid 65534 --clear-groups env HOME=/none ccm apply --noop /srv/m.yaml
    grep -qi "$folder.*denied" out.txt || fail "$(cat out.txt)"
done
