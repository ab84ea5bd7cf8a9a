# A machine of a mesh has systemd on a read-only root. Only /etc/wireguard is on its data partition.
# Right: the drop-in is skipped, with a warning only if mesh0.conf changes. `--remount` still writes it.
. "$LIB/wireguard-quick.sh"
need /lib/systemd/systemd
read_only_etc
hub_record 10.20.0.
for flag in --noop --undoable; do run_gw $flag; changes 1; warns read-only; done
ends 0 ccm undo; [ ! -e /etc/wireguard/mesh0.conf ] || fail "the undo has left the file"
echo 'ccm: {strict: true, fail_on_error: true, resources: [file: {name: /srv/own, ensure: present, content: own}]}' >m.yaml
hub_record 10.20.0.; run_gw; warns read-only; has_text /srv/own own
for flag in --noop --undoable; do run_gw $flag --detailed-exitcodes; is_quiet; done

run_gw --remount /etc; is_quiet
ends 0 grep ExecReload /etc/systemd/system/wg-quick@mesh0.service.d/ccm-key.conf
hub_record 10.20.0.; run_gw; is_quiet
hub_record fd20::; run_gw; warns read-only
