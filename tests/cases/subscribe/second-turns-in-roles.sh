# Late changes concern subscribers in nested roles, by wildcard and by name. One has a subscriber of its own, and one fails at first.
# Right: each is refreshed once more, in the order written and with its role's data. So is the subscriber's own. The failure waits for the next run.
mkdir /srv/conf; touch /srv/conf/a /srv/list
note='provider: shell, refreshonly: true'
manifest inner.yaml <<END
- file: [/srv/conf/a: {ensure: present}]
- exec:
    - load: {$note, command: "echo {{ Data.name }} >>/srv/calls", subscribe: ["file#/srv/conf/*"]}
    - chained: {$note, command: echo chained >>/srv/calls, subscribe: ["exec#load"]}
END
manifest outer.yaml <<<'- apply: [inner.yaml: {data: {name: inner}}]'
manifest <<END
- apply: [outer.yaml: {}]
- line: [entry: {path: /srv/list, pattern: ^one, ensure: absent}]
- exec:
    - named: {$note, command: echo named >>/srv/calls, subscribe: ["line#entry"]}
    - fragile: {$note, command: test -e /srv/ready && echo fragile >>/srv/calls, subscribe: ["file#/srv/conf/*"]}
- line: [entry: {path: /srv/list, line: two}]
- line: [/srv/conf/a: {line: late}]
END
calls() { has_text <(xargs </srv/calls) "$1"; : >/srv/calls; }
ends 4 ccm apply m.yaml; calls 'inner chained named'
touch /srv/ready; applies; calls fragile; stable; calls ''
