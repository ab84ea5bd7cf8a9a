# As `successors-under-dropbear`, but the program lacks ECDSA, as OpenWrt's does, and accepts empty passwords.
# Right: the administrator goes exactly if this Dropbear admits the other account.
# Tier: slow
. "$LIB/successors.sh"
need dropbear; sed -i 's/ecdsa-sha2-/ecdsa-none-/g' "$(command -v dropbear)"
small_server -B; judges_as_the_server
