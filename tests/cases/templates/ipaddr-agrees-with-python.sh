# Asks ipaddr() for each part of networks of many sizes, in an expression and in jet.
# Right: the results are those of Python's ipaddress, and so are the numbers that are outside.
need python3
python3 - <<'END' || fail "setup: python3 fails"
import ipaddress, json
given = [f'192.168.5.77/{length}' for length in (0, 1, 8, 23, 24, 30, 31, 32, '255.255.240.0')]
given += [f'2001:DB8:0:7::a:b/{length}' for length in (0, 1, 56, 64, 120, 127, 128)]
rows = []
for text in given:
    interface = ipaddress.ip_interface(text)
    net = interface.network
    parts = dict(address=interface.ip, network=net.network_address, netmask=net.netmask, broadcast=net.broadcast_address, prefix=net.prefixlen)
    for number in (0, 1, 2, '5', 255, 256, 2**32 - 1, 2**32, str(2**64), -1, '-2', -3, -256, -257):
        try:
            parts[number] = f'{net[int(number)]}/{net.prefixlen}'
        except IndexError:
            parts[number] = 'outside'
    rows += [[text, part, str(result)] for part, result in parts.items()]
json.dump({'data': {'rows': rows}}, open('rows.json', 'w'))
print(*(row[2] for row in rows), sep='\n', file=open('wanted', 'w'))
END
printf '[[ range _, row := Data.rows ]][[ try ]][[ ipaddr(row[0], row[1]) ]][[ catch ]]outside[[ end ]]\n[[ end ]]' >all.jet
manifest <<'END'
- file:
    - /srv/jet: {ensure: present, content: "{{ jet('all.jet') }}"}
    - /srv/wrong: {ensure: present, content: "{{ count(Data.rows, #[2] != 'outside' && string(ipaddr(#[0], #[1])) != #[2]) }}"}
END
applies --hiera rows.json m.yaml
diff wanted /srv/jet >differences || fail "$(head differences)"
has_text /srv/wrong 0
