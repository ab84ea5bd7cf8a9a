# A condition spares the machine nas, but reads Facts.hostname. ccm names the right fact.
# Right: the resource fails, and the file stays.
hostname nas; echo mine >/srv/out
manifest <<<"- file: [/srv/out: {content: new, control: {unless: 'Facts.hostname == \"nas\"'}}]"
ends 4 ccm apply m.yaml; says host.info.hostname; has_text /srv/out mine
