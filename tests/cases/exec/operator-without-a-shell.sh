# A command has && but no shell, so rm would get the words of the second command as paths.
# Right: the command never starts, from a manifest or from `ccm ensure`.
. "$LIB/first-change.sh"
database; mkdir /srv/tmp
site <<<'- exec: [clean: {command: "rm -rf /srv/tmp && ls /srv/db"}]'
stops 'provider: shell'; has_text /srv/db/table rows
ends 1 ccm ensure exec 'rm -rf /srv/tmp && ls /srv/db'; has_text /srv/db/table rows
