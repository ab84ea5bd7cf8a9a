# The user retires a program, and gives `ensure: absent` to its folder and to the command that installs it.
# Right: ccm warns that `absent` does not stop a command. The warning is plain, so `strict` accepts it.
manifest <<'END'
- file:
    - /srv/app: {ensure: absent, force: true}
- exec:
    - install: {command: mkdir /srv/app, creates: /srv/app, ensure: absent}
END
echo '  strict: true' >>m.yaml
ends 0 ccm check m.yaml
grep -i warn out.txt | grep -q absent || fail "the check is silent: $(tail -1 out.txt)"
applies
grep level=WARN out.txt | grep -q absent || fail "the run is silent"
