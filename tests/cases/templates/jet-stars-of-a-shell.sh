# A script has the shell's ${*} and {*.log,old*} below its last action.
# Right: both stay, and so does a {* that is never closed.
. "$LIB/counted.sh"
rest='echo "${*}"; rm -f {*.log,old*}; echo "{* open"'
printf 'cd [[ Data.dir ]]\n%s\n' "$rest" >run.jet
strict <<'END'
- file:
    - /srv/run: {ensure: present, content: "{{ jet('run.jet') }}"}
END
echo 'data: {dir: /srv}' >>m.yaml
applies
has_text /srv/run "cd /srv"$'\n'"$rest"
