# A role names a file outside its folder, and is bundled. A manifest applies that bundle with parameters.
# Right: the role gets them, as it does from its folder. `checksum` is still that of the bundle.
mkdir -p /etc/choria/ccm/keys roles/{common,db}; echo hello >roles/common/motd
quietly ccm bundle keygen -s /root/site.key -p /etc/choria/ccm/keys/site.pub
cat >roles/db/manifest.yaml <<'END'
data: {listen: 0.0.0.0}
ccm: {resources: [file: [/srv/db: {ensure: present, content: "{{ Data.listen }}"}, /srv/motd: {ensure: present, source: ../common/motd}]]}
END
quietly ccm bundle create roles/db -o db.ccm --key /root/site.key
cat >m.yaml <<END
data: {db: {listen: 127.0.0.1}}
ccm: {strict: true, resources: [apply: [db.ccm: {data: "{{ Data.db }}", checksum: "$(sha256sum db.ccm | cut -c-64)"}]]}
END
works; has_text /srv/db 127.0.0.1; has_text /srv/motd hello; stable
