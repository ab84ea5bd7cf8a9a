# Commands make key pairs in a purged folder, before and after the purge. `creates` names one half of each.
# Right: both halves stay, and other files go.
need openssl ssh-keygen
mkdir conf /etc/app; echo a >conf/a
manifest <<'END'
- exec:
    - ssh-keygen -q -t ed25519 -N '' -f /etc/app/id: {creates: /etc/app/id}
    - ssh-keygen -q -t ed25519 -N '' -f /etc/app/host.key: {creates: /etc/app/host.key}
- file: [/etc/app: {ensure: directory, source: conf, recurse: true, purge: true}]
- exec:
    - openssl req -x509 -newkey ed25519 -nodes -subj /CN=g -keyout /etc/app/private.pem -out /etc/app/g.crt: {creates: /etc/app/g.crt}
    - cd /etc && cd app && openssl rand 9 | tee secret | sha256sum >public: {provider: shell, creates: /etc/app/public}
    - id root; mkdir /etc/app/v1.3: {provider: shell, creates: /etc/app/v1.3}
END
applies; stable
touch /etc/app/{v1.2,v1.3.0,root,old.conf,identity,g2.crt,.hidden}; applies
has_text <(find /etc/app -mindepth 1 -maxdepth 1 -printf '%f\n' | LC_ALL=C sort | xargs) 'a g.crt host.key host.key.pub id id.pub private.pem public secret v1.3 v1.3.0'
