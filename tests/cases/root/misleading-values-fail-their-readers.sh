# In a new image, resources read the builder's memory: directly, in a role, through data and in a condition. One reads a variable of .env that has a reference.
# Right: those that would act fail. A skipped one, a level and unread data fail nothing.
. "$LIB/first-change.sh"
mkdir -p card/{etc,srv}; touch card/etc/machine-id
printf '%s\n' HOST=nas 'URL=http://$HOST/x' >.env
echo 'ccm: {resources: [file: {name: /srv/role, content: "{{ Facts.memory.virtual.total }}"}, file: {name: /srv/kept, content: x}]}' >role.yaml
top='data: {size: "{{ Facts.memory.virtual.total }}", plain: x}
hierarchy: {order: ["{{ Facts.memory.virtual.total }}"]}'
site "$top" <<'END'
- file:
    - /srv/skipped: {content: x, control: {if: Facts.memory.virtual.total == 0}}
    - /srv/plain: {content: "{{ Data.plain }}"}
END
applies m.yaml --root card
site "$top" <<'END'
- apply: [role.yaml: {}]
- file:
    - /srv/data: {content: "{{ Data.size }}"}
    - /srv/condition: {content: x, control: {if: Facts.memory.virtual.total > 0}}
    - /srv/url: {content: "{{ Environ.URL }}"}
    - /srv/allowed: {content: "{{ Environ.URL }}", allow_warnings: [env-reference]}
END
ends 4 ccm apply m.yaml --root card
ls card/srv >written; has_text written $'allowed\nfirst\nkept\nplain'
