# A block is removed from a file whose `validate` needs a line of that block.
# Right: the run fails, and the block stays.
printf 'a\n# BEGIN ccm /srv/part\nb\n# END ccm /srv/part\n' | tee before >/srv/part
manifest <<<'- file: [/srv/part: {ensure: absent, into: block, validate: "grep -qx b %"}]'
ends 4 ccm apply m.yaml
cmp -s before /srv/part || fail "the file has: $(cat /srv/part)"
