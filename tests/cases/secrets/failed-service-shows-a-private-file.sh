# A service fails, and quotes a line of a private file that it does not name by its path.
# Right: the line is hidden. That of a readable file, or of a log in a required directory, is shown.
. "$LIB/repository.sh"
printf '#!/bin/sh\n' >/etc/init.d/rcS
cat >/etc/init.d/app <<'END'
#!/bin/sh
[ "$1" != status ] || exit 3
echo "bad setting: $(cat /srv/app/app.conf)" >&2; exit 1
END
chmod +x /etc/init.d/{rcS,app}; mkdir tree /srv/app
install -m 600 /dev/stdin tree/app.conf <<<'pasword=hunter2-db'
# after RESOURCE PROPERTY
after() { printf -- '- %s\n' "$1" "service: [app: {provider: sysv, $2}]" | manifest; refuses 4 'bad setting'; }
file='file: [/srv/app/app.conf: {ensure: present, source: tree/app.conf, mode: "0600", alias: config}]'
after "$file" 'subscribe: ["file#/srv/*.conf"]'; hides hunter2
after "$file" 'require: [file#config]'; hides hunter2
after 'file: [/srv/app: {ensure: directory, source: tree, recurse: true}]' 'require: [file#/srv/app]'; hides hunter2
after 'file: [/srv/app: {ensure: directory}]' 'subscribe: [file#/srv/app]'; hides hunter2
after 'line: [port: {path: /srv/app/app.conf, line: port=1}]' 'subscribe: [line#port]'; hides hunter2
manifest role.yaml <<<"- $file"
after 'apply: [role.yaml: {}]' 'subscribe: [apply#role.yaml]'; hides hunter2
after 'file: [/srv/app: {ensure: directory}]' 'require: [file#/srv/app]'; says hunter2
after "${file/0600/0644}" 'subscribe: [file#config]'; says hunter2
chmod 700 /srv/app; refuses 4 'bad setting'; hides hunter2
