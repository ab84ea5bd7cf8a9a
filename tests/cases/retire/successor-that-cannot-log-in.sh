# One administrator replaces another. The server refuses him: his shell is missing or not in /etc/shells, or Dropbear ignores his key.
# Right: the retirement of the old administrator fails, and she still logs in.
. "$LIB/dropbear.sh"
small_server; rm -f /bin/zsh; echo /bin/sh >/etc/shells; only_ann
for successor in "shell: /bin/zsh, authorized_keys: [$bob]" "shell: /bin/bash, authorized_keys: [$bob]" \
    "shell: /bin/sh, authorized_keys: ['from=\"127.0.0.1\" $bob']"; do
    revision <<<"- user: [bob: {groups: [sudo], $successor}]"
    ann_stays; keeps_out bob; userdel -r bob 2>/dev/null
done
revision <<<"- user: [bob: {groups: [sudo], shell: /bin/sh, authorized_keys: [$bob]}]"; applies
lets_in bob; keeps_out ann
