# The agent fetches a tarball with a symlink named like the note that ccm stores beside a cached site.
# Right: the site is applied, and the link's target stays as it is.
. "$LIB/overlay.sh"
. "$LIB/web.sh"
echo mine >/root/file; ln -s /root/file site/.ccm-source; serve; tar -C site -czf /srv/site.tgz .
echo "manifests: [$WEB/site.tgz]" >agent.yaml; ccm agent --config agent.yaml >agent.log 2>&1 & agent=$!
within 20 test -e /out/etc/motd || fail "the agent says: $(tail -n 1 agent.log)"
kill $agent; wait $agent; has_text /root/file mine
