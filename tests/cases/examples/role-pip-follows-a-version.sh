# The user installs Python packages with examples/roles/pip, and later changes the list. pip finds only the wheels of this case.
# Right: versions follow, a dry run knows whether anything is to do, text stays text, and a failure of pip fails the run.
# Tier: system
. "$LIB/role-calls.sh"
need zip
/usr/bin/python3 -c 'import ensurepip' 2>/dev/null || need python3-venv
mkdir /srv/wheels
printf '[global]\nquiet = 1\nno-index = true\nfind-links = /srv/wheels\n' >/etc/pip.conf

# wheel NAME VERSION
wheel() {
    local info=$1-$2.dist-info
    mkdir "$info"; touch "$info/RECORD"
    printf 'Metadata-Version: 2.1\nName: %s\nVersion: %s\n' "$1" "$2" >"$info/METADATA"
    printf 'Wheel-Version: 1.0\nRoot-Is-Purelib: true\nTag: py3-none-any\n' >"$info/WHEEL"
    quietly zip -r "/srv/wheels/$1-$2-py3-none-any.whl" "$info"
}
VENV="/srv/ann's \$venv"
wants() { calls pip "pip_path: \"$VENV\", pip_packages: [$1]"; }
has() { compgen -G "$VENV/lib/*/site-packages/$1.dist-info" >/dev/null || fail "$1 is not installed"; }
wheel demo 1; wheel demo 2; wheel demo 3; wheel other 1

wants demo==1; is_fully_checked; foresees 2
refuses 1 'has no `undo`' --confirm-within 10m m.yaml
[ ! -e "$VENV" ] || fail "the dry run or the trial has made the environment"
umask 077; settles; has demo-1; has_modes 755 "$VENV"; umask 022
wants "'demo >=2, <3', 'other; python_version >= \"3\"'"; settles; has demo-2; has other-1
wants ''; stable; has demo-2
for option in --help '-r /etc/pip.conf'; do wants "$option"; refuses 4 'cannot have options'; done

disk; wants demo==3; applies --root disk/root m.yaml
has demo-2; VENV=disk/root$VENV has demo-3

rm /srv/wheels/*
foresees 2; refuses 4 'No matching distribution'
calls pip "pip_path: \"$VENV\", pip_packages: "{'[demo]','[other]'}; stable
calls pip 'pip_path: /usr, pip_packages: [demo]'; refuses 4 'neither empty nor a virtual environment'
