# Sets new keys of a TOML file, and keys that have a string.
# Right: what Python's tomllib accepts keeps its type, and all other text arrives as a string.
need python3
cat >judge.py <<'END'
import json, sys, tomllib

VALUES = r'''true|0.5|10_000|-0|+1e-06|-inf|0o644|0xBEEF|0b10|1979-05-27|07:32:00.5|1979-05-27 07:32:00Z|1979-05-27T07:32:00-07:00
["x"]|[]|[ [1, 2], ["]", 'b'], ]|{z=1}|{ a.b = [1], "c d" = {} }|"y"|""|'C:\dir'|"\u00e9\n"|"""a"b""""|5 # five|[1]#one
/data/containerd||a b|yes|0644|1.2.3|10s|1_|.5|1,2|1 2|0x|12:30|99:99:99|2024-13-01|[::1]|[::]:80|[a]|[1 2]|{name}|a=1|é|#fff|a # b
it's|say "hi"|"a" b|"open|C:\dir|it's \d|${HOME}/x'''.replace('\n', '|').split('|')

def meant(text):
    # ccm writes TOML 1.0. Since Python 3.15, tomllib reads 1.1, where a time needs no seconds.
    if text == '12:30':
        return text
    try:
        return tomllib.loads('key = ' + text)['key']
    except tomllib.TOMLDecodeError:
        return text

new = {f'k{index}': text for index, text in enumerate(VALUES)}
texts = {key: text for key, text in new.items() if meant(text) == text}
values = {'double': texts, 'single': texts, 'new': new | {'tab': r"it's \t"}}
if sys.argv[1] == 'prepare':
    with open('/srv/app.toml', 'w') as file:
        for table, old in ('double', '"old"'), ('single', "'old'"):
            print(f'[{table}]', *(f'{key} = {old}' for key in texts), sep='\n', file=file)
    print('- file:', json.dumps(dict(name='/srv/app.toml', ensure='present', into='ini', template=False, values=values)))
else:
    found = tomllib.load(open('/srv/app.toml', 'rb'))
    for table, keys in values.items():
        for key, text in keys.items():
            assert found[table][key] == meant(text), (table, text, found[table][key])
END
python3 judge.py prepare | manifest
applies; ends 0 python3 judge.py compare; stable

printf '%s\n' 'version = "1.0"' >/srv/app.toml
manifest <<<'- file: [/srv/app.toml: {ensure: present, into: ini, template: false, values: {version: 1.5, port: "${PORT}"}}]'
applies; has_text /srv/app.toml $'version = "1.5"\nport = ${PORT}'

echo 'port = $PORT' >/srv/app.toml
manifest <<<'- file: [/srv/app.toml: {ensure: present, into: ini, values: {port: $PORT, key: $ECRET}}]'
refuses 0 'key is written as a string'; has_text /srv/app.toml $'port = $PORT\nkey = "$ECRET"'

printf '%s\n' 'port = $port' 'urls = [$A, $B]' >/srv/app.toml
manifest <<<'- file: [/srv/app.toml: {ensure: present, into: ini, values: {port: $port, urls: "[$A, $B]"}}]'; stable

echo 'start = 07:30' >/srv/app.toml
manifest <<<'- file: [/srv/app.toml: {ensure: present, into: ini, values: {start: "07:30"}}]'
refuses 0 'start is written as a string'

printf '%s\n' 'script = ["""' 'echo' '"""]' '[table]' >/srv/app.toml
manifest <<<'- file: [/srv/app.toml: {ensure: present, into: ini, values: {table: {key: 1}}}]'
applies; ends 0 python3 -c 'import tomllib; assert tomllib.load(open("/srv/app.toml", "rb"))["table"] == {"key": 1}'

printf '%s\n' 'key = ["$a",' ' "b"]' >/srv/app.toml
manifest <<<'- file: [/srv/app.toml: {ensure: present, into: ini, values: {key: "[$HOME]"}}]'
applies; has_text /srv/app.toml 'key = "[$HOME]"'
