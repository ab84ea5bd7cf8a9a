ccm:
  secrets: [secrets.yaml]
  resources:
    - file: {name: /srv/conf, ensure: present, content: "new\n"}
    - exec: {name: "echo {{ Data.one }} >/srv/made", provider: shell, creates: /srv/made}
    - exec:
        - defaults: {provider: shell, refreshonly: true, subscribe: ["file#/srv/conf"]}
        - echo {{ Data.one }} >>/srv/ran: {}
        - echo {{ Data.two }} >>/srv/ran: {control: {if: "fileExists('/srv/late')"}}
        - echo x >>/srv/late/follower: {subscribe: ["exec#echo {{ Data.one }} >/srv/made"]}
    - apply: {name: role, each: [a, b], data: {id: "{{ Item }}", word: "{{ Item }}-{{ Data.two }}"}}
