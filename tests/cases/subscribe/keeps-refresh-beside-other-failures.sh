# A role revokes an address, and its command fails. A block list is gone from its server.
# Right: the firewall is still reloaded, and the role's changes are still saved.
. "$LIB/web.sh"
serve; echo ads >/etc/block; echo 'ann max' >/etc/allowed
manifest role.yaml <<END
- file: [/etc/block: {source: "$WEB/gone"}, /etc/allowed: {content: ann}]
- exec:
    - /bin/false: {}
    - cp /etc/allowed /run/used: {refreshonly: true, subscribe: ["file#/etc/block", "file#/etc/allowed", "exec#/bin/false"]}
END
manifest <<'END'
- apply: [role.yaml: {}]
- exec: [cp /etc/allowed /run/saved: {refreshonly: true, subscribe: ["apply#*"]}]
END
ends 4 ccm apply m.yaml; has_text /run/used ann; has_text /run/saved ann
