# `control` reads a variable through data, built data, a role's data and `each`. The next run, as from cron, lacks the variable.
# Right: those files stay. Those whose `control` is false by a fact go, although other data reads the environment.
. "$LIB/retire.sh"
cat >role.yaml <<'END'
ccm:
  resources:
    - file:
        - /srv/role: {content: x, control: {if: "Data.given == '1'"}}
        - /srv/role-by-fact: {content: x, control: {if: "Data.plant == 'north'"}}
END
revision <<'END'
- file:
    - /srv/data: {content: x, control: {if: "Data.app.wanted == '1'"}}
    - /srv/built: {content: x, control: {if: Data.built}}
    - "/srv/each-{{ Key }}": {each: ["{{ Data.app.wanted }}"], content: x, control: {if: "Item == '1'"}}
    - /srv/by-fact: {content: x, control: {if: "Data.app.plant == 'north'"}}
- apply: [role.yaml: {data: {given: "{{ Environ.WANTED ?? '' }}", plant: "{{ Facts.plant }}"}}]
END
cat >>m.yaml <<'END'
data:
  app: {wanted: "{{ Environ.WANTED ?? '' }}", plant: "{{ Facts.plant }}"}
  built: "{{ Data.app.wanted == '1' }}"
END
WANTED=1 exits 0 ccm apply m.yaml --fact plant=north >out.txt; there /srv/{,role-}by-fact
for plant in north south; do exits 0 ccm apply m.yaml --fact plant=$plant >out.txt; done
there /srv/{data,built,each-0,role}; gone /srv/{,role-}by-fact
