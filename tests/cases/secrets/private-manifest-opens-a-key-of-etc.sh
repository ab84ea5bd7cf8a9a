# A manifest of mode 0600 in /etc/ccm reads a private key of /etc, by itself and for a role.
# Right: both new files are private. A file beside a checkout in /srv stays public.
mkdir -p /etc/ccm /etc/app /srv/site /srv/role
echo '- file: [/srv/of-role: {content: "{{ Data.key }}"}]' | manifest /srv/role/r.yaml
umask 077; chmod 700 /srv/site
echo keykeykey >/etc/app/key; echo welcome >/srv/banner.txt
manifest /etc/ccm/m.yaml <<'END'
- file: [/srv/direct: {content: "{{ file('/etc/app/key') }}"}]
- apply: [/srv/role/r.yaml: {data: {key: "{{ file('/etc/app/key') }}"}}]
END
echo '- file: [/srv/banner: {source: ../banner.txt}]' | manifest /srv/site/m.yaml
umask 022
applies /etc/ccm/m.yaml; applies /srv/site/m.yaml
has_modes '600 600 644' /srv/direct /srv/of-role /srv/banner
