# A program in the environment of the pip role needs lgpio, which comes from apt.
# Right: pip_system_packages decides whether it is found, also in an existing environment. Without a value, the setting stays.
# Tier: system
. "$LIB/role-calls.sh"
/usr/bin/python3 -c 'import ensurepip' 2>/dev/null || need python3-venv
install -D /dev/null /usr/lib/python3/dist-packages/lgpio.py
for step in true:0 false:1 true:0; do
    calls pip "pip_path: /srv/app, pip_system_packages: ${step%:*}"; is_fully_checked; settles
    calls pip 'pip_path: /srv/app'; stable
    ends "${step#*:}" /srv/app/bin/python -c 'import lgpio'
done
