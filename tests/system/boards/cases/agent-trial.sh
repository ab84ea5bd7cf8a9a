# A board boots with an agent that tries each revision of its server.
# Right: the agent keeps one trial before the reboot, and one after it.
# Systems: busybox debian
. "$CHECKOUT/tests/system/boards/lib.sh"
mkdir www; mv site/site.yaml site/manifest.yaml; tar -czf www/site.tgz -C site .
busybox httpd -f -p 192.168.1.2:8080 -h www &
enable_agent 'manifests: [http://192.168.1.2:8080/site.tgz]' 'confirm_within: 10m'; switch_on
awaits 'ccm agent status --exit-code'
ends 0 on ccm history --json; [ "$(grep -c '"state": *"kept"' out.txt)" = 2 ] || fail "not two trials: $(cat out.txt)"
is_finished 2
