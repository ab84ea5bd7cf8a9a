# apt-mark writes to dpkg, which ends at once if another program has its lock. If dpkg is faster, apt-mark dies of SIGPIPE.
# Right: ccm waits and tries again, as for any other lock. A stand-in loses that race once, with the words of dpkg 1.21.
# Tier: slow
need apt-mark
cat >/usr/local/bin/apt-mark <<'END'
#!/bin/sh
[ "$1" != hold ] || [ -e /case/died ] || {
    touch /case/died
    echo 'dpkg: error: dpkg frontend lock was locked by another process with pid 14' >&2
    exec perl -e '$SIG{PIPE} = "DEFAULT"; kill PIPE => $$; sleep 5'
}
exec /usr/bin/apt-mark "$@"
END
chmod +x /usr/local/bin/apt-mark
echo '- package: {name: bash, ensure: present, hold: true, provider: apt}' | manifest
applies
[ -e died ] || fail "set-up: the stand-in was not called"
apt-mark showhold | grep -qx bash || fail "bash is not held"
