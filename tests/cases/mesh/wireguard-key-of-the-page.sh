# The user creates a machine's key as docs/fleet/mesh.md says, and later pastes the commands again to see the public key.
# Right: the key is private and stays, so the machine's peers still know it.
. "$LIB/recipes.sh"
need wg
recipe fleet/mesh 'Connect the machines with WireGuard'
ends 0 sh -e excerpt.txt; first=$(cat out.txt)
ends 0 sh -e excerpt.txt; has_text out.txt "$first"
has_text <(wg pubkey </etc/wireguard/mesh0.key) "$first"; has_modes 600 /etc/wireguard/mesh0.key
