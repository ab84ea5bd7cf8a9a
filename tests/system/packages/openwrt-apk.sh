# With apk, the agent follows an upgrade, survives a sysupgrade, and ends with its package.
. "$DATA/lib.sh"
life_on_a_router apk
