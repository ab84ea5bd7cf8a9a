#!/bin/sh
# install.sh check|update PATH true|false|keep REQUIREMENT...
# `check` changes nothing, and succeeds if `update` has nothing to do. `update` exits 100 if it has changed nothing.
set -eu
task=$1 path=$2 system_packages=$3
shift 3
# These win over pip.conf, which could hide the lines that are read below.
export PIP_QUIET=0 PIP_NO_INPUT=1 PIP_DISABLE_PIP_VERSION_CHECK=1
umask 022

fail() { printf '%s\n' "$*" >&2; exit 1; }
pip() { "$path/bin/python" -I -B -m pip "$@"; }
# An environment lacks pip if its creation was cut short, or if the system has a new version of Python.
is_usable() { [ -f "$path/pyvenv.cfg" ] && "$path/bin/python" -I -B -c 'import pip' 2>/dev/null; }
sees_system() { grep -qsx 'include-system-site-packages = true' "$path/pyvenv.cfg"; }
has_setting() { if sees_system; then [ "$system_packages" != false ]; else [ "$system_packages" != true ]; fi; }

for requirement; do
    case $requirement in -*) fail "Invalid requirement: $requirement: pip_packages cannot have options" ;; esac
done

if [ "$task" = check ]; then
    is_usable && has_setting || exit
    [ $# != 0 ] || exit 0
    # Before version 22.2, pip has no --dry-run, and so `update` decides.
    plan=$(pip install --dry-run --no-index --no-cache-dir -- "$@")
    case $plan in *'Would install '*) exit 1 ;; *) exit 0 ;; esac
fi

code=100
if ! is_usable; then
    if [ -e "$path" ] && [ ! -f "$path/pyvenv.cfg" ] && [ -n "$(find "$path/." ! -name . -prune ! -name lost+found)" ]; then
        fail "$path is neither empty nor a virtual environment"
    fi
    # venv writes pyvenv.cfg anew, and would drop this setting.
    if sees_system; then
        python3 -m venv --system-site-packages "$path"
    else
        python3 -m venv "$path"
    fi
    code=0
fi
if ! has_setting; then
    sed -i -e "1i include-system-site-packages = $system_packages" -e '/^include-system-site-packages/d' "$path/pyvenv.cfg"
    code=0
fi
[ $# != 0 ] || exit $code
log=$(pip install -- "$@") || { printf '%s\n' "$log"; exit 1; }
case $log in *'Successfully installed '*) exit 0 ;; *) exit $code ;; esac
