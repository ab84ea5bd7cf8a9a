# `control` skips a command whose token only the first run gets, and a role for other hardware.
# Right: `strict` judges neither while it is skipped. If the run changes the condition, each resource is judged at its turn.
. "$LIB/slips.sh"
site() { manifest; printf '%s\n' '  strict: true' "$@" >>m.yaml; }
site <<'END'
- exec: [join: {command: "echo {{ Environ.TOKEN }} >/srv/joined", provider: shell, control: {unless: "fileExists('/srv/joined')"}}]
- file: [/srv/firmware: {ensure: present, source: missing, control: {if: "fileExists('/dev/md0')"}}]
END
TOKEN=abc applies; stable; lacks level=WARN

manifest raid.yaml <<'END'
- file: [/srv/raid: {ensure: present}]
- file: [/srv/raid.conf: {ensure: present, content: "{{ Facts.raid_level }}"}]
END
site <<'END'
- file: [/srv/md0: {ensure: "{{ Environ.DISK ?? 'absent' }}"}]
- apply: [raid.yaml: {control: {if: "fileExists('/srv/md0')"}}]
- exec: [sync: {refreshonly: true, subscribe: ["file#/srv/raid*"]}]
END
stable; lacks level=WARN
DISK=present refuses 4 raid_level
[ -e /srv/raid ] && [ ! -e /srv/raid.conf ] || fail "not only the resource that reads the fact has failed"
DISK=present applies --fact raid_level=1 m.yaml; has_text /srv/raid.conf 1

# The names of a role that is skipped for now still count, and so do misspelt names.
rm /srv/md0; sed -i 's|file#/srv/raid\*|file#/srv/raid|' m.yaml
DISK=present applies --fact raid_level=1 m.yaml
rm /srv/md0; sed -i 's|file#/srv/raid|file#/srv/riad|' m.yaml
DISK=present refuses 1 riad --fact raid_level=1 m.yaml

# A shell operator without a shell fails such a resource.
mkdir /srv/data
site <<'END'
- file: [/srv/ready: {ensure: present}]
- exec: [tidy: {command: "rm -rf /srv/cache && ls /srv/data", control: {if: "fileExists('/srv/ready')"}}]
END
refuses 4 'provider: shell'
[ -d /srv/data ] || fail "the command has run"

# So does a template that is copied, also in a role.
echo 'port={{ Data.port }}' >port.templ
manifest port.yaml <<<'- file: [/srv/port: {ensure: present, source: port.templ}]'
for resource in 'file: [/srv/port: {ensure: present, source: port.templ,' 'apply: [port.yaml: {'; do
    rm /srv/ready
    site <<END
- file: [/srv/ready: {ensure: present}]
- $resource control: {if: "fileExists('/srv/ready')"}}]
END
    refuses 4 port.templ
    [ ! -e /srv/port ] || fail "the template is copied"
done

manifest wiki.yaml <<<'- file: [/srv/sites/wiki: {ensure: present, content: x, parents: true}]'
site 'data: {wiki: false}' <<'END'
- apply: [wiki.yaml: {control: {if: Data.wiki}}]
- exec: [touch /srv/reloaded: {refreshonly: true, subscribe: ["file#/srv/sites/*"]}]
END
stable; silent
