# A checkout under the umask 027 gives a shared text to a role of mode 0644. Right: the new file is public.
echo '- file: [/srv/out: {content: "{{ Data.k }}"}]' | manifest /opt/r.yaml
(umask 027; mkdir -p /srv/repo/{site,shared}; echo hello >/srv/repo/shared/x
echo "- apply: [/opt/r.yaml: {data: {k: \"{{ file('../shared/x') }}\"}}]" | manifest /srv/repo/site/m.yaml)
applies /srv/repo/site/m.yaml; has_modes 644 /srv/out
