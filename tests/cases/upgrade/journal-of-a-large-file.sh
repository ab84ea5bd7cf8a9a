# A trial of the released ccm has replaced a file that is larger than the limit for old journals, and ccm is upgraded.
# Right: this ccm restores the whole file, and another one that follows it in the journal.
# Tier: system
released=${released:-ccm-released}
need $released systemctl
install "$(command -v $released)" /usr/local/bin/
head -c 20M /dev/urandom >old; head -c 20M /dev/urandom >new
install old /srv/program; echo old >/srv/conf
manifest <<<'- file: [/srv/program: {source: new}, /srv/conf: {content: new}]'
ends 0 $released apply --confirm-within 10m m.yaml
quietly cmp new /srv/program
ends 0 ccm undo
cmp -s old /srv/program || fail "the old file is not back"
has_modes 755 /srv/program; has_text /srv/conf old
