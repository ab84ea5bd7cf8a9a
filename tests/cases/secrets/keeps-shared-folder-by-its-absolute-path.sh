# A checkout under the umask 027 names a shared folder by its absolute path. Right: the existing file gets the text.
echo old >/srv/motd
(umask 027; mkdir /srv/site /srv/shared; echo hello >/srv/shared/motd
echo '- file: [/srv/motd: {source: /srv/shared/motd}]' | manifest /srv/site/m.yaml)
applies /srv/site/m.yaml; has_text /srv/motd hello
