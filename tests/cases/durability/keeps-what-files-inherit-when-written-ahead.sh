# Many files go into folders that the same run creates or changes: with setgid, with a default ACL, and on another disk.
# Right: all files are as after a run that writes each one at its turn, and are no older than the files before them.
# Tier: slow
. "$LIB/ext4.sh"
need setfacl getfacl strace
card; disk data
site() {
    mkdir "$1" "$1"/{acl,later,disk} "/disks/data/${1##*/}"; setfacl -d -m u:daemon:r "$1/acl"; mount --bind "/disks/data/${1##*/}" "$1/disk"
    echo old >"$1/f9"; setfacl -m u:daemon:rw "$1/f9"; echo source >"$1/source"; echo "$2" >"$1/large"
    {
        files 20 new "$1/f"
        echo "- file: [$1/new: {ensure: directory, group: daemon, mode: '2775'}, $1/later: {ensure: directory, group: mail, mode: '2755'}]"
        for folder in new later acl disk; do files 3 new "$1/$folder/f"; done
        echo "- file: [$1/before: {source: $1/source}, $1/source: {content: edited}, $1/after: {source: $1/source}]"
        echo "- file: [$1/copy: {source: $1/large}, $1/last: {content: last}]"
    } | manifest
}
shown() { (cd "$1" && find . -type f | sort | while read -r file; do getfacl "$file"; cksum <"$file"; done); }
site /srv/singly "$(seq 20000)"; applies --no-sync m.yaml
site /srv/ahead "$(seq 20000)"; ends 0 strace -o calls.txt -e trace=linkat ccm apply m.yaml
[ "$(grep -c '= 0$' calls.txt)" -ge 16 ] || fail "the files were not written ahead"
diff <(shown /srv/singly) <(shown /srv/ahead) || fail "the files differ"
has_text /srv/ahead/before source; has_text /srv/ahead/after edited
[ ! /srv/ahead/copy -nt /srv/ahead/last ] || fail "the last file is older than the one before it"
