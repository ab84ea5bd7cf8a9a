# A value takes its default from a declared null, and a later file builds that key from the value. No resource reads them.
# Right: there is no circle, and the strict run succeeds.
. "$LIB/strict.sh"
echo 'data: {nets: null}' >a.yaml
echo "data: {trusted: \"{{ Data.nets ?? ['office'] }}\"}" >b.yaml
echo "data: {nets: \"{{ concat(Data.trusted, ['guests']) }}\"}" >c.yaml
strict '  shared_data: [a.yaml, b.yaml, c.yaml]' <<<'- file: [/srv/out: {content: x}]'
applies; has_text /srv/out x
ends 0 ccm hiera parse --query nets m.yaml
has_text <(tr -d ' \n' <out.txt) '["office","guests"]'
