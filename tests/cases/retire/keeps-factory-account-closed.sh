# The factory's run has a `--hiera` with an account for its tests. No run in the field has that flag.
# Right: the first run in the field closes the account.
. "$LIB/retire.sh"
. "$LIB/admins.sh"
server_without_logins
revision <<END
- user:
    - ann: {authorized_keys: [$(public_key ann)]}
    - "{{ Item }}": {each: "{{ Data.testers }}", groups: [sudo], authorized_keys: [$(public_key bench)]}
END
echo 'data: {testers: []}' >>m.yaml; echo 'data: {testers: [bench]}' >factory.yaml
applies m.yaml --hiera factory.yaml; lets_in bench
applies; keeps_out bench
