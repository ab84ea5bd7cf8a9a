#!/bin/sh
# copy-libraries.sh PROGRAM ROOT: gives a system the loader and the libraries of a program, unless it has them.
# A static program has none. That loader has no cache, so all libraries go beside the C library.
set -eu
listed=$(ldd "$1" 2>/dev/null) || exit 0
libc=$(echo "$listed" | grep 'libc\.' | grep -o '/[^ ]*') || exit 0
echo "$listed" | while read -r name arrow path _; do
    case $name in
        /*) path=$name copy=$2$name ;;
        *) [ "$arrow" = '=>' ] || continue; copy=$2${libc%/*}/$name ;;
    esac
    [ -e "$copy" ] || [ -L "$copy" ] || install -D "$path" "$copy"
done
