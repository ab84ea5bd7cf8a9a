# A manifest writes a file of facts, and a later resource prints one of these facts.
# Right: only that resource fails in the first run, so the second run succeeds.
. "$LIB/first-change.sh"
site <<'END'
- file:
    - /etc/choria/ccm/facts.d/site.yaml: {content: "site: {name: lab}\n", parents: true}
    - /srv/motd: {content: "site {{ Facts.site.name }}"}
END
refuses 4 site; applies; has_text /srv/motd 'site lab'
