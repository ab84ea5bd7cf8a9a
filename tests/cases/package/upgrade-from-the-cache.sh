# A machine has downloaded its upgrades while it had a network, and installs them later without one.
# Right: they are installed, and the step that requires them runs.
. "$LIB/apt.sh"
empty_apt; deb main tool 1; publish main; quietly apt-get update; quietly apt-get install -y tool
deb main tool 2; publish main; quietly apt-get update; quietly apt-get upgrade -dy; cp /srv/main/tool_2_all.deb /var/cache/apt/archives/
mv /var/lib/apt/lists/_srv_main_._Packages /var/lib/apt/lists/127.0.0.1:8000_._Packages
echo 'deb [trusted=yes] http://127.0.0.1:8000/ ./' >/etc/apt/sources.list; echo 'Acquire::Retries 0;' >/etc/apt/apt.conf.d/once
manifest <<'END'
- package: ["*": {ensure: latest}]
- exec: [touch /run/restarted: {require: ["package#*"]}]
END
works
[ "$(dpkg-query -Wf '${Version}' tool)" = 2 ] && [ -e /run/restarted ] || fail "the upgrade was not finished"
