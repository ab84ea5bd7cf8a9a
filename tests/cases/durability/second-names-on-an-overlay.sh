# A run replaces files on an overlay, and copies three symlinks. The upper layer is ext4, with or without a journal, or is out of reach.
# Right: a file gets a second name unless there is a journal, but a large file is never copied up for that. A hidden layer is flushed for all links together.
. "$LIB/ext4.sh"
need strace
mkdir www; for name in a b c; do ln -s new www/$name; done
manifest <<'END'
- file:
    - /srv/small: {ensure: present, content: new}
    - /srv/large-lower: {ensure: present, content: new}
    - /srv/large-upper: {ensure: present, content: new}
    - /srv/www: {ensure: directory, source: www, recurse: true}
END
# overlay NAME [OPTION OF MKFS...]: puts /srv on an overlay on the new disk NAME.
overlay() {
    disk "$@"; local top=/disks/$1
    mkdir -p "$top"/{lower,upper/www,work}
    echo old >"$top/upper/small"; seq 20000 | tee "$top/lower/large-lower" >"$top/upper/large-upper"
    quietly mount -t overlay overlay -o "lowerdir=$top/lower,upperdir=$top/upper,workdir=$top/work" /srv
}
# links NAMES SYNCS: the run must give these files a second name, and call syncfs so often.
links() {
    ends 0 strace -f -o calls -e trace=linkat,syncfs ccm apply m.yaml
    has_text <(grep ' linkat(' calls | cut -d'"' -f2 | xargs echo linked:) "linked:$1"
    has_text <(grep -c 'syncfs(' calls) "$2"
    [ -z "$(find /srv -name '*.ccm')" ] || fail "a hidden name stays"
}
overlay journal; links '' 0
overlay plain -O ^has_journal; links ' small large-upper' 3
overlay hidden; quietly mount -t tmpfs none /disks/hidden; links ' small' 2
