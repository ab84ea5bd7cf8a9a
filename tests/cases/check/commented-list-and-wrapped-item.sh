# All items of one list are commented out, and a long item of another goes on in the next line.
# Right: the check passes, and the commands run.
manifest <<'END'
- exec:
    name: "{{ Item }}"
    each:
      - install -d -m 750
        /srv/spool
      - touch /srv/spool/ready
    environment:
      # - DEBUG=1
END
works
has_modes '750 644' /srv/spool /srv/spool/ready
