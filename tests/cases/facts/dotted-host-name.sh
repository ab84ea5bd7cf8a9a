# A template reads the host name of a machine with a dotted name.
# Right: the fact stays whole, and `split` gives the short name.
. "$LIB/counted.sh"
hostname nas.example.org
echo '[[ Facts.host.info.hostname ]] [[ split(Facts.host.info.hostname, ".")[0] ]]' >name.jet
strict <<'END'
- file:
    - /srv/name: {content: "{{ jet('name.jet') }}"}
END
applies
has_text /srv/name 'nas.example.org nas'
