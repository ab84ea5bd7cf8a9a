# A shared file builds the short name from the long one. A machine replaces both, and builds them the other way round.
# Right: there is no circle, also if the manifest lists itself.
. "$LIB/strict.sh"
echo "data: {long: box.lan, short: \"{{ split(Data.long, '.')[0] }}\"}" >all.yaml
for files in all.yaml 'all.yaml, m.yaml'; do
    strict "  shared_data: [$files]" <<<'- file: [/srv/out: {content: "{{ Data.long }}"}]'
    echo 'data: {label: nas, short: "{{ Data.label }}", long: "{{ Data.short }}.lan"}' >>m.yaml
    works; has_text /srv/out nas.lan; rm /srv/out
done
