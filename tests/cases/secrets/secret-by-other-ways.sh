# A secret reaches a file through a loop of Go, a joined key, `--content-file`, or the options of a mount.
# Right: the file is private, or is not written. A folder that the run closes later changes nothing about that.
. "$LIB/secret-data.sh"
umask 022; mkdir go; echo '{{ with .data }}{{ .password }}{{ end }}' >go/a
echo certificate >/srv/crt; echo key | install -m 600 /dev/stdin /srv/key
with_secrets <<'END'
- scaffold: [/srv/go: {ensure: present, source: go, engine: go}]
- file:
    - /srv/pem: {content: '{{ file("/srv/crt") }}{{ file("/srv/key") }}'}
    - /srv/app/token: {content: "{{ Data.password }}", parents: true}
    - /srv/app: {ensure: directory, mode: "0750", group: daemon}
END
applies; stable; has_modes '600 600 600' /srv/{go/a,pem,app/token}

ends 0 ccm ensure file /srv/copy --content-file /srv/key; ends 0 ccm ensure file /srv/public --content-file "$(mktemp)"
has_modes '600 644' /srv/{copy,public}

install -m 644 /dev/null /etc/fstab
share='- mount: [/srv/nas: {ensure: present, device: //nas/a, fstype: cifs, options: "user=ann,password={{ Data.password }},ro"}]'
with_secrets <<<"$share"; refuses 4 credentials=; [ ! -s /etc/fstab ] || fail "fstab has the password"
printf '%s\n' '- file: [/etc/fstab: {ensure: present, mode: "0600"}]' "$share" | with_secrets
applies; quietly grep correct-horse /etc/fstab
