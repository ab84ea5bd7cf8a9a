# A package is `latest`, and the lists are a month old. apt's own timer has just tried to fetch them, before the network was up.
# Right: ccm fetches the lists, and upgrades. So it does if older lists have replaced those that it has fetched.
# Tier: slow
. "$LIB/apt-mirror.sh"
mirror; offer tool 1; by_hand tool; date_lists '-30 days'; offer tool 2
stop_serving; apt-get -o Acquire::Retries=0 update >/dev/null 2>&1; serve
manifest <<<'- package: [tool: {ensure: latest}]'
applies; has_text <(version_of tool) 2
date_lists '-30 days'; offer tool 3; applies; has_text <(version_of tool) 3
