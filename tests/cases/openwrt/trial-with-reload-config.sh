# A trial changes the network, and relies on `reload_config`, as the sites that 0.8.0 has captured do.
# Right: the trial runs, but warns that the reload may come too late. With a service that subscribes, it is quiet.
. "$LIB/netifd.sh"
booted_router; program /sbin/reload_config </dev/null
tries() { printf '%s\n' '- uci: [network.lan.mtu: {value: 1400}]' "$@" | manifest; applies --confirm-within 10m m.yaml; lacks 'nothing reloads'; }
for properties in 'refreshonly: true, subscribe: ["uci#*"]' 'undo: "true"'; do
    tries "- exec: [reload_config: {$properties}]"; warned 'reload_config may reload'; ends 0 ccm undo
done
tries '- service: [network: {on_change: reload, subscribe: ["uci#*"]}]' '- exec: [reload_config: {undo: "true"}]'; lacks 'may reload'
