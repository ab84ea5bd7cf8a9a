# One of two sources has a wrong date.
# Right: fresh lists are not fetched again. Later, the other source upgrades the machine, and the next run succeeds too.
# Tier: slow
. "$LIB/dated-sources.sh"
sources main odd; release main 2 '-1 hour'; release odd 1 '+60 days'
manifest <<<'- package: ["*": {ensure: latest, refresh: 1h}]'
stable; has_version 1
old_lists; applies; has_version 2; stable
