# A user who is not root formats a read-only file with `post`.
# Right: the formatter can write, and the file stays read-only unless a command sets its mode.
mkdir -p /srv/own/{templates,app}; cp "$(command -v ccm)" /srv/own; cd /srv/own || exit
echo new >templates/a; install -m 444 /dev/null app/a; chown -R nobody:nogroup .
for pair in true:444 'chmod 644:644'; do
    manifest <<<"- scaffold: [/srv/own/app: {source: templates, post: [a: 'sh -c \"echo formatted >\$0\"', a: ${pair%:*}]}]"
    ends 0 setpriv --reuid nobody --regid nogroup --clear-groups env HOME=/srv/own ./ccm apply m.yaml
    has_text app/a formatted; has_modes "${pair#*:}" app/a
done
