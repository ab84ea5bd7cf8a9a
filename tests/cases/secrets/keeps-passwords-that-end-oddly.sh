# Two random passwords end with a quote and a comma.
# Right: they are written as they are.
. "$LIB/first-change.sh"
printf '%s\n' data: '  a: only-for-this-test"' '  b: also-for-this-test,' >secrets.yaml; chmod 600 secrets.yaml
site '  secrets: [secrets.yaml]' <<<'- file: [/srv/login: {content: "{{ Data.a }} {{ Data.b }}", mode: "0600"}]'
applies; has_text /srv/login 'only-for-this-test" also-for-this-test,'
