# A mesh moves gw's logins from root to an ordinary account. Later the laptop leaves the roster.
# Right: the laptop's key no longer opens root, although no manifest has `retire`. Root's own key stays.
. "$LIB/admins.sh"
. "$LIB/mesh-keys.sh"
server_without_logins; public_key own >~/.ssh/authorized_keys; useradd -m -p '*' bob
LAPTOP_KEY=$(public_key laptop | cut -d' ' -f2)
applies_roster root '[ssh]'; lets_in root laptop
applies_roster bob '[ssh]'; lets_in bob laptop
sed -i /laptop/d mesh.yaml; ends 0 ccm mesh apply --node gw
keeps_out root laptop; keeps_out bob laptop; lets_in root own
