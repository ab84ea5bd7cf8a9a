# The `file` with the mode of a key comes before its command, or a guard holds the command back. Two other files are stamps.
# Right: ccm warns of each empty key, and of no stamp.
manifest <<'END'
- file: [/srv/early: {ensure: present, mode: "0600"}]
- exec:
    - cp /etc/passwd /srv/early: {creates: /srv/early}
    - cp /etc/passwd /srv/guarded: {creates: /srv/guarded, onlyif: test -e /srv/ready}
    - touch /srv/private-stamp: {creates: /srv/private-stamp}
    - migrate: {command: "false", creates: /srv/stamp, onlyif: test -e /srv/old}
- file:
    - /srv/guarded: {ensure: present, mode: "0600"}
    - /srv/private-stamp: {ensure: present, mode: "0600"}
    - /srv/stamp: {ensure: present, mode: "0644"}
END
applies; stable
has_text <(grep -o 'the empty file [^ ]*' out.txt | cut -d' ' -f4 | xargs) '/srv/early /srv/guarded'
