# The user upgrades all packages, but the only source is down.
# Right: the resource fails, also if an earlier package has tried the source. It works with one more source that is up.
# Tier: slow
. "$LIB/apt.sh"
empty_apt; deb main tool 1; publish main; quietly apt-get update; quietly apt-get install -y tool
mv /etc/apt/sources.list working.list; echo 'Acquire::Retries 0;' >/etc/apt/apt.conf.d/once
echo http://127.0.0.1:8000/ >/srv/mirrors
manifest <<<'- package: ["*": {ensure: latest}]'
for source in file:/srv/gone mirror+file:/srv/mirrors http://127.0.0.1:8000/; do
    echo "deb [trusted=yes] $source ./" >/etc/apt/sources.list
    refuses 4 'no source of packages'
done
refuses 4 127.0.0.1:8000
manifest <<<'- package: [tool: {ensure: latest}, "*": {ensure: latest}]'
refuses 4 'no source of packages'
cat working.list >>/etc/apt/sources.list; stable
