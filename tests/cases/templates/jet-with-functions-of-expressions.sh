# A jet template uses `??`, `in`, `printf` and the functions of expressions, or a habit of Jinja.
# Right: a right template is silent, and each slip shows ccm's spelling.
. "$LIB/slips.sh"
manifest <<<"- file: [/srv/out: {ensure: present, content: \"{{ jet('t.jet') }}\"}]"
echo 'data: {names: [b, a], ports: [80, 443], web: {root: /w}, zero: 0, none: null, address: x}' >>m.yaml
jet() { printf '%s\n' "$1" >t.jet; }
gives() { jet "$1"; silent; has_text /srv/out "$2"; }
fails() { jet "$1"; refuses 4 "$2"; }

gives '[[ Data.user ?? "www" ]] [[ Data.zero ?? 1 ]] [[ Data.none ?? Data.tls.key ?? 2 ]] [[ Environ.UNSET ?? "a" | upper ]]' 'www 0 2 A'
gives '[[ range _, x := Data.extra ?? slice() ]]x[[ end ]][[ (Data.base ?? 1) + 1 ]] [[ Data.kind ?? "a" == "a" ]]' '2 true'
gives '[[ 80 in Data.ports ]] [[ Data.ports[0] in slice(80, 1) ]] [[ "a" not in Data.names ]] [[ "root" in Data.web ]]' 'true true false true'
gives '[[ Data.names | sort | join(",") ]] [[ join(take(Data.ports, 2), ":") ]] [[ first(slice()) ?? max(1, 2) ]]' 'a,b 80:443 2'
gives '[[ printf("%-3s|%03d|%.1f|%s%%", "a", 7, 2, Data.zero) ]] [[ isset(keys) ]] [[ len("ä") ]]' 'a  |007|2.0|0% false 2'
jet '[[ Data.adress ?? "y" ]]'; refuses 1 'did you mean Data.address'
jet '[[ Data.user ?? Data.owner ]]'; refuses 1 'Data.owner does not exist'
jet '[[ "a" in Data.nmaes ]]'; refuses 1 'did you mean Data.names'
jet '[[ Data.nmaes | toJSON ]]'; refuses 1 'did you mean Data.names'
fails '[[ string(Data.none) ]]' 'has no value'
fails '[[ first(slice()) ]]' '<nil>'
fails '[[ address ?? "y" ]]' 'did you mean Data.address'
fails '[[ max ]]' max
fails '[[ keys() ]]' keys
fails '[[ Data.base ?? 1 + 1 ]]' parentheses
fails '[[ printf("%d", "a") ]]' 'does not fit'
fails '[[ printf("%s %s", "a") ]]' 'one value for each verb'

fails '[[ Data.user | default("www") ]]' '??'
fails '[[ if Data.user is defined ]][[ end ]]' 'isset('
fails '[[ for x in Data.names ]][[ end ]]' 'range _, x :='
fails '[[ range x in Data.names ]][[ end ]]' 'range _, x :='
jet "[[ Data.names | join(',') ]]"; stop 'double quotes'
fails "[[ Data.user ?? 'www' ]]" 'double quotes'
jet "[[ Data.zero ? '1' : '0' ]]"; stop 'double quotes'
gives "[[ Data.address[0] == 'x' ]]" true

jet '[[ range s := Data.names ]]server=[[ s ]][[ end ]]'; stop 'range _, x :='
gives '[[ range i := Data.names ]][[ i ]][[ . ]][[ end ]] [[ range i := Data.names ]][[ i ]][[ Data.names[i] ]][[ end ]]' '0b1a 0b1a'
gives '[[ range i, _ := Data.names ]][[ i ]][[ end ]] [[ range k := Data.web ]][[ k ]][[ end ]] [[ range i := ints(0, 2) ]][[ i ]][[ end ]]' '01 root 01'
jet '[[ range _, s := Data.names ]]server={{ s }}[[ end ]]'; stop 'plain text'
jet '[[ s := Data.web ]][[ s.root ]] {{ s.root }}'; warning 'plain text'
gives '[[ range s, _ := Data.web ]][[ s ]] {{ .s }} {{ state }} [[ "{{ s }}" ]][[ end ]] {{ s }}' 'root {{ .s }} {{ state }} {{ s }} {{ s }}'
