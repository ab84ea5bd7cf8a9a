# The site copies a file to /srv/new, and that fails. A role with its own file there removes the old data, but requires all of /srv/new.
# Right: the removal is skipped.
mkdir -p site/finish /srv/new
echo only-copy >/srv/old.db
manifest site/finish/manifest.yaml <<'END'
- file:
    - /srv/new/README: {ensure: present, content: moved}
    - /srv/old.db: {ensure: absent, require: ["file#/srv/new/*"]}
END
manifest site/manifest.yaml <<'END'
- file: [/srv/new/app.db: {ensure: present, source: /srv/old.db, owner: no-such-user}]
- apply: [finish: {}]
END
refuses 4 no-such-user site
[ -e /srv/old.db ] || fail "the only copy was removed, although its requirement has failed"
