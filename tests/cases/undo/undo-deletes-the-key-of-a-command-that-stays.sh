# A trial runs an installer without `undo`, which writes a key below /etc and its data elsewhere. The undo says that the command "stays".
# Right: all of it stays. Its guard keeps it from running again, so nothing else brings the key back.
need systemctl
manifest <<'END'
- exec:
    - install:
        provider: shell
        command: echo only-copy >/etc/app.key && touch /srv/app.db
        creates: /srv/app.db
END
applies --confirm-within 10m --allow-irreversible m.yaml
ends 4 ccm undo
applies
[ -e /etc/app.key ] || fail "the key is gone, and the next run reports nothing"
