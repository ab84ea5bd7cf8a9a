# The user calls the pip role with its defaults.
# Right: the environment does not see the system's packages.
# Tier: system
. "$LIB/role-calls.sh"
/usr/bin/python3 -c 'import ensurepip' 2>/dev/null || need python3-venv
calls pip 'pip_path: /srv/app'; applies
grep -qx 'include-system-site-packages = false' /srv/app/pyvenv.cfg || fail "the environment is not isolated"
