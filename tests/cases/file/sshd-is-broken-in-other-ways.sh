# sshd's files stop fitting together through a copy, a link, a removal or a mode, or in a run that is partial, stopped or undone.
# Right: each run fails, the files are as before, and a new login works, also after a boot.
# Tier: slow
. "$LIB/local-sshd.sh"
sshd_service; main=/etc/ssh/sshd_config; drop_in=$main.d/10-site.conf
printf '%s\n' 'AuthorizedPrincipalsCommandUser nobody' >$main.d/user.conf; echo 'AuthorizedPrincipalsCommand /usr/bin/true' >>$main
wrong='AuthorizedKeysCommand /usr/bin/true'; writes="file: [$drop_in: {content: $wrong}]"
mkdir drop-ins; echo "$wrong" | tee /srv/wrong >drop-ins/10-site.conf
state() { find /etc/ssh -printf '%p %m %l\n' -type f -exec cksum {} \; | sort; }
site() { printf -- '- %s\n' "$@" | manifest; before=$(state); }
is_kept() { [ "$(state)" = "$before" ] || fail "the files differ after: $(cat m.yaml)"; survives; }
is_refused() { refuses 4 'sshd rejects its files' "$@" m.yaml; is_kept; }

site "file: [$main.d: {ensure: directory, source: drop-ins, recurse: true}]"; is_refused
mkdir empty; site "file: [$main.d: {ensure: directory, source: empty, recurse: true, purge: true}]"; is_refused
site "file: [$main.d: {ensure: absent, force: true}]"; is_refused
site "file: [$main.d/user.conf: {ensure: absent}]"; is_refused
site "line: [user: {path: $main.d/user.conf, pattern: nobody, ensure: absent}]"; is_refused
site "link: [$drop_in: {target: /srv/wrong}]"; is_refused
site "file: [/etc/ssh/box: {ensure: present, mode: '0644'}]"; is_refused
site "file: [$main.d/user.conf: {content: X11Forwarding no, validate: /usr/sbin/sshd -t -h /etc/ssh/box -f %}]"; is_refused
site "$writes" "exec: [/etc/init.d/sshd restart: {refreshonly: true, subscribe: ['file#$drop_in']}]"; is_refused
site "$writes" "service: [sshd: {provider: sysv, on_change: reload, subscribe: ['file#$drop_in']}]"; is_refused
site "service: [sshd: {provider: sysv, subscribe: ['file#/etc/ssh/*']}]" "$writes"; sed -i "2a\\    - file: [$main: {ensure: present}]" m.yaml; is_refused
site "$writes"; mv m.yaml role.yaml; site 'apply: [role.yaml: {}]'; is_refused
site "$writes" "file: [$main.d/20-user.conf: {content: AuthorizedKeysCommandUser nobody}]"; is_refused --select "file#$drop_in"
site "$writes" 'exec: [/bin/false: {}]' 'exec: [/bin/true: {}]'; echo '  fail_on_error: true' >>m.yaml; is_refused
site "$writes"; is_refused --host box
site "$writes"; is_refused --undo-on-failure
site "$writes" "service: [sshd: {provider: sysv, subscribe: ['file#$drop_in']}]"; is_refused --confirm-within 10m
site "scaffold: [$main.d: {source: drop-ins, engine: go}]"; is_refused
site "$writes" 'exec: [stop: {provider: shell, command: kill $PPID; sleep 9999}]'; ends 143 ccm apply m.yaml; is_kept
ends 4 ccm ensure line $main --line "$wrong"; is_kept

mv $main /srv/kept; ln -s /srv/kept $main; site "line: [$main: {line: $wrong}]"; is_refused
