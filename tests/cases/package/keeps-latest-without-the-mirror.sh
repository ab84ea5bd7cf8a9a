# A package is `latest`, its lists are a month old, and the mirror is down. An archive with `creates` has a new version at its address.
# Right: both are stable.
# Tier: slow
. "$LIB/apt-mirror.sh"
mirror; offer tool 1; by_hand tool; date_lists '-30 days'
mkdir blog; echo 1 >blog/version; tar czf /srv/latest.tgz blog
manifest <<<"- archive: [/opt/blog.tgz: {url: '$WEB/latest.tgz', extract_parent: /opt, creates: /opt/blog/version}]"; applies
echo 2 >blog/version; tar czf /srv/latest.tgz blog; touch -d '1 minute' /srv/latest.tgz
stable; has_text /opt/blog/version 1
stop_serving; manifest <<<'- package: [tool: {ensure: latest}]'; stable
