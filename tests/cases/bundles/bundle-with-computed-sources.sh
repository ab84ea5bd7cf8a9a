# One computed source starts with a folder, and another is a file of the target.
# Right: the bundle is made without a warning, and applies.
mkdir files; echo a >files/motd
manifest nas.yaml <<END
- file: ["/srv/{{ Item }}": {ensure: present, source: "files/{{ Item }}", each: [motd]}]
- file: [/srv/shells: {ensure: present, source: "{{ Item }}", each: [/etc/shells]}]
END
ends 0 ccm bundle keygen -s /root/site.key -p /root/site.pub
ends 0 ccm bundle create nas.yaml -o /root/nas.ccm --key /root/site.key
! grep -qi warn out.txt || fail "$(cat out.txt)"
rm -r files; applies /root/nas.ccm --key /root/site.pub
has_text /srv/motd a
