# The only administrator is retired beside accounts with many kinds of shells, passwords and keys.
# Right: she goes exactly if Dropbear admits the other account.
# Tier: slow
. "$LIB/successors.sh"
small_server; judges_as_the_server
