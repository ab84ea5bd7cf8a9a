# Imitates what old kernels and JFFS2 lack.
need strace setarch

# state_on_an_overlay: ccm's state is on an overlay, laid out as on OpenWrt. Its layers are in /overlay.
state_on_an_overlay() {
    mkdir -p /overlay /var/lib/ccm && mount -t tmpfs -o size=8m none /overlay && mkdir -m 700 /overlay/{rom,upper,work} &&
        mount -t overlay overlay -o lowerdir=/overlay/rom,upperdir=/overlay/upper,workdir=/overlay/work /var/lib/ccm ||
        fail "setup: no overlay"
}
# on_jffs2 COMMAND...: fallocate is not supported.
on_jffs2() { strace -qq -o /dev/null -e trace=fallocate -e inject=fallocate:error=EOPNOTSUPP "$@"; }
# reserves: the files of 128 KiB or more on the flash.
reserves() { find /overlay -type f -size +127k; }
# old_version: from now on, uname and /proc report a kernel before 4.8 to whatever starts with $OLD.
old_version() { OLD='setarch --uname-2.6'; $OLD uname -r >/run/osrelease; mount --bind /run/osrelease /proc/sys/kernel/osrelease; }

# login_with [PREFIX...]: ./ssh is a stand-in for ssh. It runs the command on this machine, after that prefix.
login_with() {
    printf '%s\n' '#!/bin/bash' 'case " $* " in *" -G "* | *" -V "* | *" -O "*) exit 1 ;; esac' "cd; exec $* sh -c \"\${@: -1}\"" >ssh
    chmod +x ssh
}

# serve: the working directory is at https://localhost:8443 and http://localhost:8080.
serve() {
    need openssl busybox
    openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -keyout /run/key -out /run/cert -subj /CN=localhost \
        -addext subjectAltName=DNS:localhost -addext basicConstraints=CA:false 2>/dev/null
    openssl s_server -quiet -WWW -accept 127.0.0.1:8443 -key /run/key -cert /run/cert >/dev/null 2>&1 &
    busybox httpd -p 127.0.0.1:8080 -h .
    export SSL_CERT_FILE=/run/cert
    listens 8443
}
# Before Linux 3.17 there is no getrandom. /dev/random is readable only once the kernel has gathered entropy.
NO_GETRANDOM='strace -f -qq -o /dev/null -e trace=getrandom -e inject=getrandom:error=ENOSYS'
no_entropy_yet() { rm /dev/random; mkfifo /dev/random; exec 9<>/dev/random; }
entropy_arrives() { head -c 4096 /dev/urandom >&9; }
