# Templates transform a secret of `secrets`, and a value of a private `--hiera`.
# Right: no diff shows the result, and each shows the public lines.
. "$LIB/secret-data.sh"
mkdir jet go
echo 'host [[ Data.host ]] [[ upper(Data.NAME) ]]' >jet.txt
echo 'host {{ .Data.host }} {{ upper .Data.NAME }}' >go.txt
(umask 077; echo 'data: {token: battery-staple}' >private.yaml)
for name in password token; do
    for way in 'scaffold: [/srv/a: {source: jet, engine: jet}]' 'scaffold: [/srv/a: {source: go, engine: go}]' \
        "file: [/srv/b: {mode: '0644', content: \"{{ jet('jet/conf') }}\"}]"; do
        for engine in jet go; do sed "s/NAME/$name/" $engine.txt >$engine/conf; done
        echo "- $way" | with_secrets
        echo 'data: {host: nas.lan}' >>m.yaml
        ccm apply --noop --diff --show-private --hiera private.yaml m.yaml >out 2>&1
        grep -q 'host nas.lan REDACTED' out || fail "$name in $way: $(cat out)"
    done
done
