# A checkout under the umask 077 copies a text to a new and to an existing file. A readable stamp follows a command that `control` skips.
# Right: both copies are public, and the stamp is created.
echo old >/srv/issue
(umask 077; mkdir /opt/site; cd /opt/site || exit; echo hello >motd; manifest <<'END'
- exec: [migrate: {command: "false", creates: /srv/migrated, control: {if: "fileExists('/srv/old')"}}]
- file: [/srv/motd: {source: motd}, /srv/issue: {source: motd}, /srv/migrated: {ensure: present, mode: "0644"}]
END
)
applies /opt/site/m.yaml
has_modes '644 644 644' /srv/{motd,issue,migrated}
touch /srv/old; stable /opt/site/m.yaml
