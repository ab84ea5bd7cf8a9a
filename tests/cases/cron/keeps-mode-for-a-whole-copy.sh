# A folder of jobs is checked out under the umask 002, and its copy has a mode.
# Right: every job gets that mode.
need cron
mkdir jobs; for job in a b; do echo '0 1 * * * root true' >jobs/$job; done; chmod 664 jobs/*
manifest <<<'- file: [/etc/cron.d: {ensure: directory, source: jobs, recurse: true, mode: "0644"}]'; applies
has_modes '644 644' /etc/cron.d/{a,b}; stable
