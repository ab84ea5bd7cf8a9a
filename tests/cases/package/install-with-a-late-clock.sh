# A board's clock is late, so apt rejects the new lists. The manifest installs one package, such as the one that sets the clock.
# Right: the old lists are enough for that.
# Tier: slow
. "$LIB/dated-sources.sh"
sources main; quietly dpkg -P app; release main 2 '+60 days'; old_lists
manifest <<<'- package: [app: {ensure: present, refresh: 1h}]'
applies; has_version 1
