# A copied folder has a script. Its old copy is private and not executable.
# Right: the copy becomes executable, and stays private.
mkdir tree /etc/app; echo true >tree/run; chmod 755 tree/run; install -m 600 tree/run /etc/app/
manifest <<<'- file: [/etc/app: {ensure: directory, source: tree, recurse: true}]'
applies; has_modes 700 /etc/app/run
