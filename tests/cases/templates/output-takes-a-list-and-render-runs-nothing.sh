# A command gets a label from data, with blanks and signs of the shell. The user first looks at the manifest with --render.
# Right: --render runs nothing. In the run, the label is one unchanged argument, and a missing program gives the default.
. "$LIB/counted.sh"
program probe 'echo "$# $1"'
strict <<'M'
- file:
    - /srv/a: {ensure: present, content: "{{ output(['/opt/probe', Data.label]) }}", control: {if: "succeeds(['/opt/probe'])"}}
    - /srv/b: {ensure: present, content: "{{ output(['no-such-program'], 'none') }}"}
M
echo 'data: {label: "my disk; $HOME *"}' >>m.yaml
applies --render m.yaml; grep -qF /srv/a out.txt || fail "nothing is rendered"; calls probe 0
applies; has_text /srv/a '1 my disk; $HOME *'; has_text /srv/b none
