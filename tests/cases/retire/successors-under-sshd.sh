# The only administrator is retired beside accounts with many kinds of shells, passwords and keys.
# Right: she goes exactly if sshd admits the other account.
# Tier: slow
. "$LIB/successors.sh"
server_without_logins; judges_as_the_server
