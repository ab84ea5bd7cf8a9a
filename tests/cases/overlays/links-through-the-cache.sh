# The agent fetches a tarball and a bundle with symlinks and a sticky folder, and starts again without its server.
# Right: the cached site gives the same tree. A link that came with it is not read out of the site, but one that a command has made is.
# Tier: slow
. "$LIB/overlay.sh"
. "$LIB/web.sh"
with_links; mkdir -m 1777 site/overlay/spool; ln -s /etc/passwd site/overlay/users
also 'exec: [ln -s /etc/hostname name: {creates: name}]' 'file: [/srv/name: {source: name}]' "file: [/srv/a: {source: \"overlay/{{ 'users' }}\"}]"
tar czf /srv/site.tgz site; quietly ccm bundle create site -o /srv/site.ccm --key site.key
runs() {
    rm -rf /out /srv/name; : >agent.log; ccm agent --config agent.yaml >agent.log 2>&1 & local agent=$!
    within 20 grep -q 'leads out of the site' agent.log || fail "$road: the agent says: $(tail -n 1 agent.log)"
    kill $agent; wait $agent; same_tree; has_text /srv/name "$(cat /etc/hostname)"; [ ! -e /srv/a ] || fail "$road: read"
}
for road in site.tgz site.ccm; do
    echo "manifests: [$WEB/$road]" >agent.yaml
    serve; runs; stop_serving; runs
done
