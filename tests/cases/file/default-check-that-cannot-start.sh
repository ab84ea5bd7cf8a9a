# sshd and visudo are installed, but cannot be started: damaged, without their interpreter, library or mode, or crashing.
# Right: the resource fails, and nothing is written. It is written with `validate: true %`, and if the program is missing.
. "$LIB/local-sshd.sh"
need visudo; sshd_files
for pair in sshd:/etc/ssh/sshd_config.d/a.conf visudo:/etc/sudoers.d/a; do
    program=/usr/sbin/${pair%:*} file=${pair#*:}
    is_refused() {
        manifest <<<"- file: [$file: {content: Prot 22}]"; refuses 4 'cannot check the new content'
        manifest <<<"- line: [$file: {create: true, line: Prot 22}]"; refuses 4 'cannot check the new content'
        [ ! -e "$file" ] || fail "$file is written"
    }
    chmod -x "$program"; is_refused; chmod +x "$program"
    sed -i 's/libc\.so\.6/libq.so.6/' "$program"; is_refused
    for text in '\177ELF' '#!/bin/gone' '#!/bin/sh\nkill -SEGV $$'; do printf "$text" >"$program"; is_refused; done
    manifest <<<"- file: [$file: {content: '# one', validate: true %}]"; applies
    rm "$program"; manifest <<<"- file: [$file: {content: '# two'}]"; applies; has_text "$file" '# two'
done
