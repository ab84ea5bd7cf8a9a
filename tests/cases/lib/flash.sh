# Stand-ins for FAT and flash. `cargo xtask flash` tests the real file systems.

# imitate KIND DIRECTORY [BYTES]: mounts a stand-in there. Its files are in /opt/store.
#   fat    names ignore case, and keep the spelling that they were made with
#   jffs2  holds BYTES, and has no fallocate. Once it is full, only removing works, until an erase block (64 KiB) is free
#   slow   writes BYTES a second
imitate() {
    [ -e /usr/lib/python3/dist-packages/fusepy.py ] || { echo "needs python3-fusepy"; exit 77; }
    [ -e /dev/fuse ] || mknod /dev/fuse c 10 229
    mkdir -p "$2" /opt/store
    FUSE_LIBRARY_PATH=libfuse.so.2 /usr/bin/python3 - "$1" "$2" "${3:-0}" >/opt/store.log 2>&1 <<'END' &
import errno, os, sys, time, fusepy
kind, point, size = sys.argv[1], sys.argv[2], int(sys.argv[3])
def real(path):
    found = "/opt/store"
    for name in filter(None, path.split("/")):
        others = os.listdir(found) if kind == "fat" else []
        found += "/" + next((it for it in others if it.lower() == name.lower()), name)
    return found
def free():
    used = sum(os.lstat(f"{top}/{it}").st_size for top, _, names in os.walk("/opt/store") for it in names)
    return max(0, size - used) if kind == "jffs2" else 1 << 30
class Store(fusepy.Operations):
    is_full = False
    def __call__(self, call, path, *more):
        if call in ("create", "mkdir", "rename", "write"):
            self.is_full = free() < (65536 if self.is_full else len(more[0]) if call == "write" else 1)
            if self.is_full:
                raise OSError(errno.ENOSPC, "")
        return super().__call__(call, path and real(path), *more)
    chmod, chown, mkdir, rmdir, unlink, open = os.chmod, os.chown, os.mkdir, os.rmdir, os.unlink, os.open
    def getattr(self, path, file=None):
        return {"st_" + it: getattr(os.lstat(path), "st_" + it) for it in "mode ino nlink uid gid size mtime ctime".split()}
    def statfs(self, path): return dict(f_bsize=512, f_frsize=512, f_blocks=1 << 21, f_bfree=free() // 512, f_bavail=free() // 512)
    def readdir(self, path, file): return [".", ".."] + os.listdir(path)
    def create(self, path, mode): return os.open(path, os.O_RDWR | os.O_CREAT, mode)
    def rename(self, old, new): os.rename(old, real(new))
    def truncate(self, path, length, file=None): os.truncate(path, length)
    def release(self, path, file): os.close(file)
    def read(self, path, length, at, file): return os.pread(file, length, at)
    def write(self, path, data, at, file):
        time.sleep(len(data) / size if kind == "slow" else 0)
        return os.pwrite(file, data, at)
fusepy.FUSE(Store(), point, foreground=True, nothreads=True, use_ino=True, big_writes=kind == "slow", entry_timeout=0, attr_timeout=0)
END
    within 30 eval "mountpoint -q '$2' || [ ! -e /proc/$! ]"
    mountpoint -q "$2" || { echo "needs fuse"; exit 77; }
}

# small_flash: /flash is a JFFS2 of 1 MB, which also holds ccm's state.
small_flash() { imitate jffs2 /flash 1000000; mkdir -m 700 /flash/state /var/lib/ccm; mount --bind /flash/state /var/lib/ccm; }

# keeps_old_until_flushed PATH COMMAND...: the command must close the replaced file only after its successor is flushed.
keeps_old_until_flushed() {
    need strace
    ends 0 strace -f -y -o calls -e trace=/^rename,syncfs,close "${@:2}"
    grep -q "rename.*[\"/]${1##*/}\"" calls || fail "setup: nothing is renamed to $1"
    sed "1,/rename.*[\"/]${1##*/}\"/d" <(echo; cat calls) | sed '1,/ syncfs(/d' >late
    grep -F "<$1" late | grep -q 'close(.*deleted' || fail "the old $1 is freed before the new one is flushed"
}
