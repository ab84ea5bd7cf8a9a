# Finds or receives ccm on a target, and starts it. `$version` is set before.
# It is sent as one line without the comments, so each command ends with a semicolon.
# shellcheck shell=dash disable=SC2154
exec 2>/dev/null;
say() { echo; echo "ccm-ssh: $*"; };
need() { for program; do command -v "$program" >/dev/null || { say missing "$program"; exit; }; done; };
is_same_version() { [ "$("$1" --remote-version </dev/null)" = "$version" ]; };
is_own_folder() { [ -d "$1" ] && [ ! -L "$1" ] && [ -O "$1" ]; };
is_intact() { sum=$(sha256sum <"$1"); [ "${sum%% *}" = "$digest" ]; };
start() { say start; exec "$1" --receive; };
need head uname id;
# Copies so many bytes. Yocto's `head` counts only lines, and its `dd` counts a short read as a block.
# So `wc` counts what large blocks have brought, and the rest is copied byte by byte.
take() {
    [ -n "$by_dd" ] || { head -c "$1"; return; };
    left=$1;
    while [ "$left" -gt 4096 ] && [ -e /proc/self/fd/3 ] && { command -v tee && command -v wc; } >/dev/null; do
        got=$(dd bs=4096 count=$(((left - 1) / 4096)) | tee /proc/self/fd/3 | wc -c);
        [ "$got" -gt 0 ] || return;
        left=$((left - got));
    done 3>&1;
    dd bs=1 count="$left";
};
# Copies the program in portions, and asks for each on descriptor 4. The sender thus learns what has arrived, and not only what ssh has buffered.
# `head` may read ahead, so the sender waits for the next line after each portion.
take_program() {
    missing=$size;
    while [ "$missing" -gt 0 ]; do
        [ "$missing" -gt "$portion" ] || portion=$missing;
        say send >&4;
        take "$portion";
        missing=$((missing - portion));
    done;
};
by_dd='';
head -c 1 </dev/null || [ $? != 1 ] || { need dd; by_dd=1; };
uid=$(id -u);

# The folders for ccm: those in RAM that allow programs, and last /tmp on a disk.
tmp=disk shm=no run=no user=no folders='';
[ ! -r /proc/mounts ] || while read -r _ point type options _; do
    case $type,$options, in *,noexec,* | *,ro,*) kind=no;; tmpfs,* | ramfs,*) kind=ram;; *) kind=disk;; esac;
    case $point in /tmp) tmp=$kind;; /dev/shm) shm=$kind;; /run) run=$kind;; "/run/user/$uid") user=$kind;; esac;
done </proc/mounts;
[ "$tmp" != ram ] || folders="/tmp/ccm-$uid";
[ "$shm" != ram ] || folders="$folders /dev/shm/ccm-$uid";
[ "$run" != ram ] || folders="$folders /run/ccm-$uid";
[ "$user" != ram ] || folders="$folders /run/user/$uid/ccm-$uid";
[ "$tmp" != disk ] || folders="$folders /tmp/ccm-$uid";
# A hardened system has none of them. The folders of the login are no choice for root: that user could replace the program.
lasting=/var/lib/ccm-0;
[ -n "$folders" ] || [ "$uid" != 0 ] || folders=$lasting;

say system "$(uname -sm)";
[ ! -r /proc/meminfo ] || while read -r name amount _; do
    case $name in MemAvailable:) say memory "$amount"; break;; Buffers:) break;; esac;
done </proc/meminfo;
own=$(command -v ccm) && is_same_version "$own" && say own;
for folder in $folders; do
    is_own_folder "$folder" || continue;
    for file in "$folder"/*/ccm; do [ ! -f "$file" ] || { file=${file%/ccm}; say has "${file##*/}"; }; done;
done;
say header;
take 52 </bin/sh;
say choose;

# `read` takes no byte after its line, so messages for ccm may follow `own` and `run` at once.
while read -r choice digest size portion; do
    [ "$choice" != own ] || start "$own";
    if [ "$choice" = run ]; then
        for folder in $folders; do
            file=$folder/$digest/ccm;
            is_own_folder "$folder" && [ -O "$file" ] && [ -x "$file" ] || continue;
            # A router needs a second for the digest, so it is only computed if the file may have changed.
            # On the disk, a power cut can damage the file without changing its time.
            [ "$file.verified" -nt "$file" ] || { is_intact "$file" && { [ "$folder" = "$lasting" ] || echo >"$file.verified"; true; }; } || { rm -f "$file"; continue; };
            start "$file";
        done;
        say gone;
        exit;
    fi;
    [ "$choice" = load ] || exit;
    need mkdir chmod mv rm cat gunzip sha256sum;
    for folder in $folders; do
        is_own_folder "$folder" || continue;
        for old in "$folder"/*; do
            case ${old##*/} in "$digest") ;; new.*) kill -0 "${old##*.}" || rm -f "$old";; *) rm -rf "$old";; esac;
        done;
    done;
    for folder in $folders; do
        mkdir -m 700 "$folder";
        if [ -e "$folder" ] || [ -L "$folder" ] && ! is_own_folder "$folder"; then say foreign "$folder"; continue; fi;
        new=$folder/new.$$ file=$folder/$digest/ccm;
        chmod 700 "$folder" || continue;
        trap 'rm -f "$new"; exit' HUP PIPE TERM;
        { take_program | { gunzip >"$new" || cat >/dev/null; }; } 4>&1;
        if ! is_intact "$new"; then say full "$folder";
        elif ! { chmod 700 "$new" && is_same_version "$new"; }; then
            why=$("$new" --remote-version 2>&1 </dev/null);
            # Only a refusal to execute can depend on the folder.
            [ $? = 126 ] || { rm -f "$new"; say failed "${why#*"$new": }"; break; };
            say unfit "$folder: ${why##*: }";
        elif mkdir -p "${file%/ccm}" && mv -f "$new" "$file"; then trap - HUP PIPE TERM; start "$file";
        else say full "$folder"; fi;
        rm -f "$new";
    done;
    say nowhere;
done
