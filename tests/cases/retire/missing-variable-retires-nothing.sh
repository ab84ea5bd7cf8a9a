# A run by hand has variables, which give a name, a level, a key and a line of content. The runs from cron lack them.
# Right: what only the first run has named stays. Anything else that is dropped goes, and so does all once the variables say so.
. "$LIB/retire.sh"
key=AAAAC3NzaC1lZDI1NTE5AAAAIOMqqnkVzrm0SdG6UOoqKLsabgH5C9okWi0dh2l9GKJl
site() {
    revision <<END
- file:
    - "/srv/app-{{ Environ.APP ?? 'usual' }}": {content: x}
    - "/srv/{{ Item }}": {each: "{{ Data.sensors }}", content: x}
    - /srv/$1: {content: "by {{ Environ.WHO ?? 'cron' }}"}
- user: [ann: {authorized_keys: "{{ Data.keys }}"}]
END
    cat >>m.yaml <<END
data: {sensors: [], keys: []}
hierarchy: {order: ["plant:{{ lookup('environ.PLANT', '') }}"]}
overrides: {"plant:north": {sensors: [pump], keys: [ssh-ed25519 $key]}}
END
}
stays() { there /srv/{app-shop,pump}; quietly grep -q $key ~ann/.ssh/authorized_keys; }
by_hand() { APP=shop PLANT=north WHO=ann applies; }
install -d -m 700 ~/.ssh; echo "ssh-ed25519 $key" >~/.ssh/authorized_keys

site old; by_hand
for run in 1 2; do applies; stays; reports WARN /srv/pump variable missing; done
by_hand; site new; applies; stays; gone /srv/old

APP=blog PLANT=south WHO=ann applies; gone /srv/{app-shop,pump}; has_text ~ann/.ssh/authorized_keys ''
revision <<<"$(files new)"; applies; gone /srv/app-blog

# A file of data reads a variable of `.env`, which the next run does not find.
revision <<<'- file: [/srv/new: {content: x}, "/srv/{{ Item }}": {each: "{{ Data.sensors }}", content: x}]'
echo 'data: {sensors: []}' >>m.yaml
cat >halls.yaml <<'END'
data: {}
hierarchy: {order: ["{{ Environ.HALL ?? '' }}"]}
overrides: {east: {sensors: [fan]}}
END
echo HALL=east >.env; applies m.yaml --hiera halls.yaml; there /srv/fan
rm .env; applies m.yaml --hiera halls.yaml; there /srv/fan; reports WARN /srv/fan HALL
