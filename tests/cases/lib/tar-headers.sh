need python3
# members FILE 'NAME TYPE SIZE [TEXT]'...: writes a tar file with exactly these headers. TEXT is a file's content or a link's target.
# The SIZE - is that of the content.
members() {
    python3 - "$@" <<'END'
import sys, tarfile
with open(sys.argv[1], "wb") as out:
    for member in sys.argv[2:]:
        name, kind, size, text = (member.split(" ", 3) + [""])[:4]
        data = text.encode() if kind == "0" else b""
        info = tarfile.TarInfo(name)
        info.type, info.mode = kind.encode(), 0o755
        info.size = len(data) if size == "-" else int(size)
        info.linkname = text if kind in "12" else ""
        out.write(info.tobuf(tarfile.USTAR_FORMAT) + data + bytes(-len(data) % 512))
    out.write(bytes(1024))
END
}
# unpacks FILE: ccm unpacks it into /srv/out, and gives the same as tar.
unpacks() {
    mkdir wanted; tar -C wanted -xf "$1" || fail "setup: tar refuses $1"
    echo "- archive: [/srv/$1: {url: $1, extract_parent: /srv/out}]" | manifest
    applies
    diff -r wanted /srv/out >diff.txt 2>&1 || fail "differs from tar: $(head -1 diff.txt)"
}
