# Commands have the braces of other programs, and a text quotes ccm's own braces on purpose.
# Right: all of them arrive unchanged.
. "$LIB/counted.sh"
strict <<'END'
- file:
    - /srv/out:
        content: |
          {{ output("echo '{{.State.Running}} {{ .Data.key }} ${Version}'") }}
          {{ output('echo "${HOME}"') }} {{ output(['echo', Data.word]) }}
          {{ `{{ Data.word }}` }} {{ "{{ Data.word }}" }}
        control:
          if: succeeds("echo 1 | awk '{{ print $1 }}'")
END
echo 'data: {word: its}' >>m.yaml
works
has_text /srv/out $'{{.State.Running}} {{ .Data.key }} ${Version}\n/root its\n{{ Data.word }} {{ Data.word }}'
