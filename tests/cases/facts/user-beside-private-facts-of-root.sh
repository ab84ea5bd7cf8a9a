# One file of facts is for root alone. A user applies a manifest that reads a public fact, and `offline` as the examples do.
# Right: the run works.
need runuser useradd
mkdir -p /etc/choria/ccm/facts.d; useradd -m ops
echo 'site: north' >/etc/choria/ccm/facts.yaml
(umask 077; echo 'token: lantern' >/etc/choria/ccm/facts.d/private.yaml)
manifest <<'END'
- file: [/home/ops/site: {ensure: present, content: "{{ Facts.site }}", control: {unless: "lookup('facts.offline', false)"}}]
END
ends 0 runuser -u ops -- ccm apply m.yaml
has_text /home/ops/site north
