# An agent fetches a tarball with a role, and also applies a local site. Revisions come while it runs, and while it is stopped.
# Right: it retires what each revision has dropped, and never what moves into the role or belongs to the other site.
need busybox
. "$LIB/retire.sh"
mkdir -p www site /etc/choria/ccm; busybox httpd -p 127.0.0.1:8080 -h www; listens 8080
SITE=local TO=local.yaml revision <<<"$(files local)"
echo 'manifests: [http://127.0.0.1:8080/site.tgz, /case/local.yaml]' >/etc/choria/ccm/agent.yaml
# publish NUMBER OWN OF-THE-ROLE: the site writes one file itself, and another in its role.
publish() {
    manifest site/role.yaml <<<"$(files "$3")"
    TO=site/manifest.yaml revision <<<"$(files "$2")"$'\n- apply: [role.yaml: {}]'
    tar -czf next.tgz -C site .; touch -d "@$((1700000000 + $1))" next.tgz; mv next.tgz www/site.tgz
}
has_files() { [ "$(cd /srv && echo *)" = "$1" ]; }
reaches() { within 30 has_files "$1" || fail "/srv has $(ls /srv), not $1: $(tail -n 3 agent.log)"; }
publish 1 moved first; ccm agent 2>agent.log & agent=$!
reaches 'first local moved'; ln /srv/moved witness
publish 2 second moved; ends 0 ccm agent run; reaches 'local moved second'
[ /srv/moved -ef witness ] || fail "the moved file was removed in between"
grep file#/srv/first agent.log | grep -q retired || fail "the log lacks the retirement"
kill $agent; wait $agent
publish 3 third fourth; ccm agent 2>agent.log &
reaches 'fourth local third'
