# The kernel has no getrandom, and /dev is empty, as in an initramfs of an old system.
# Right: a manifest is applied, but neither a key nor a TLS connection is made.
need python3 unshare
case $(uname -m) in x86_64) call=318 ;; aarch64 | riscv64) call=278 ;; *) echo "needs the number of getrandom"; exit 77 ;; esac
cat >old.py <<END
import ctypes, errno, os, struct, sys
LOAD, IF_EQUAL, RETURN, FAIL, ALLOW, SET_SECCOMP, FILTER = 0x20, 0x15, 6, 0x50000, 0x7FFF0000, 22, 2
rules = [(LOAD, 0, 0, 0), (IF_EQUAL, 0, 1, $call), (RETURN, 0, 0, FAIL | errno.ENOSYS), (RETURN, 0, 0, ALLOW)]
code = ctypes.create_string_buffer(b"".join(struct.pack("HBBI", *rule) for rule in rules))
assert ctypes.CDLL(None).prctl(SET_SECCOMP, FILTER, struct.pack("HP", len(rules), ctypes.addressof(code))) == 0
os.execvp("ccm", ["ccm"] + sys.argv[1:])
END
ccm() { unshare --mount sh -ec 'mount -t tmpfs none /dev; exec python3 old.py "$@"' sh "$@"; }
manifest <<<'- file: [/srv/motd: {ensure: present, content: hello}]'
applies; has_text /srv/motd hello
ends 1 ccm bundle keygen -s site.key -p site.pub; grep -q 'random bytes' out.txt || fail "keygen says $(cat out.txt)"
python3 -m http.server -b 127.0.0.1 8099 >/dev/null 2>&1 &
listens 8099; stable http://127.0.0.1:8099/m.yaml
refuses 1 'TLS needs random numbers' https://127.0.0.1:8099/m.yaml
