# program PATH <<EOF: installs a shell script.
program() { { echo '#!/bin/sh'; cat; } | install -D /dev/stdin "$1"; }
