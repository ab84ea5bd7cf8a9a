# A site with secrets comes as a tarball, from a server, and through the agent.
# Right: the machine decrypts, and keeps no clear text. Only an absolute path of an archive can name a file outside it.
. "$LIB/repository.sh"
need busybox
repository; mkdir www
pack() { cp repo/gate.yaml repo/manifest.yaml; cp repo/gate.yaml www/; tar czf www/site.tgz -C repo .; }
pack; busybox httpd -p 127.0.0.1:8080 -h www
applies www/site.tgz; key_is hunter2-wifi; rm /srv/key
echo '{manifests: ["http://127.0.0.1:8080/site.tgz"], log_level: debug}' >agent.yaml
ccm agent --config agent.yaml >agent.log 2>&1 &
within 30 test -e /srv/key || fail "the agent: $(tail -2 agent.log)"
kill $!; wait $!; key_is hunter2-wifi
found=$(grep -rsl hunter2 agent.log /var/{lib,cache}/ccm* /etc/choria /run)
[ -z "$found" ] || fail "the clear text is in $found"

secrets '[../../../../../../../../../../../case/repo/secrets/gate.age]'; pack; stable repo/gate.yaml
for source in www/site.tgz http://127.0.0.1:8080/{site.tgz,gate.yaml}; do refuses 1 'is outside the files' $source; done

secrets '[/case/repo/secrets/gate.age]'; pack
for source in repo/gate.yaml www/site.tgz http://127.0.0.1:8080/site.tgz; do stable $source; done
refuses 1 'is outside the files' http://127.0.0.1:8080/gate.yaml
