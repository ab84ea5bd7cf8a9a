# Extends PATH in /etc/environment, as in a shell. PAM expands nothing there.
# Right: the edit is refused, and a login still finds its programs.
useradd -m app; echo 'PATH="/usr/local/bin:/usr/bin:/bin"' >/etc/environment
manifest <<<'- file: [/etc/environment: {into: ini, values: {PATH: "$PATH:/opt/app/bin"}}]'
refuses 4 'does not expand'; ends 0 su app -c 'ls /'
