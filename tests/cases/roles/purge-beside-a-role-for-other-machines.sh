# Two right roles with seeds are skipped on this machine. It lacks the data of one, and the program that the other asks.
# Right: a purge still removes a revoked key.
mkdir files /srv/keys; echo a >files/a; touch /srv/keys/revoked
manifest modem.yaml <<<'- file: [/srv/modem.conf: {content: "{{ Data.apn }}", replace: false}]'
printf 'data:\n  # @require\n  apn:\n' >>modem.yaml
manifest pools.yaml <<'END'
- file: ["/srv/{{ Item }}.conf": {each: "{{ split(output('/opt/pools'), ' ') }}", content: x, replace: false}]
END
manifest <<'END'
- apply:
    - modem.yaml: {data: {apn: "{{ Facts.apn ?? '' }}"}, control: {if: "fileExists('/dev/cdc-wdm0')"}}
    - pools.yaml: {control: {if: "fileExists('/opt/pools')"}}
- file: [/srv/keys: {ensure: directory, source: files, recurse: true, purge: true}]
END
applies; [ "$(ls /srv/keys)" = a ] || fail "the folder has $(ls /srv/keys)"
