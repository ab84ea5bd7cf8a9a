# Another program writes below /etc between two commands of a trial, and after them. A command mounts a directory there.
# Right: only what the commands have written is taken back, in the account files by entry.
need systemctl
mkdir /etc/point /srv/data && echo mine >/srv/data/a && echo old >/etc/both
manifest <<'END'
- exec:
    - defaults: {provider: shell, undo: "true"}
    - useradd ann; mount --bind /srv/data /etc/point: {}
    - echo second >/etc/both: {onlyif: "! id ann || echo other | tee /etc/both /etc/between"}
END
applies --confirm-within 10m m.yaml
useradd bob
ends 0 ccm undo
[ "$(cat /etc/both /etc/between /srv/data/a | xargs)" = 'other other mine' ] || fail "the files of others are lost"
id bob && exits 1 id ann || fail "the accounts are wrong"
