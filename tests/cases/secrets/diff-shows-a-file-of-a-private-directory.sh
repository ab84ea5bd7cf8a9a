# A file with the mode 0644 is in a directory that only root can enter, now or after the run.
# Right: --diff does not show it. It does if all users can enter the directory.
. "$LIB/repository.sh"
install -D -m 644 /dev/stdin /srv/app/etc/app.conf <<<'password=hunter2-db'; ln -s app/etc /srv/link
line='- line: [/srv/link/app.conf: {line: port=8080}]'
manifest <<<"$line"
chmod 750 /srv/app; applies --noop --diff m.yaml; hides hunter2
chmod 711 /srv/app; applies --noop --diff m.yaml; says hunter2
printf '%s\n' '- file: [/srv/app: {ensure: directory, mode: "0700"}]' "$line" | manifest
applies --noop --diff m.yaml; hides hunter2
applies --diff m.yaml; hides hunter2
manifest <<<'- file: [/srv/copy: {ensure: directory, source: /srv/app, recurse: true}]'
applies --diff m.yaml; says app.conf; hides hunter2
rm -r /srv/copy; chmod 755 /srv/app; chmod 700 /srv/app/etc
applies --diff m.yaml; says app.conf; hides hunter2
