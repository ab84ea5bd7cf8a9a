# Downloads in an initramfs. That is a ramfs, which reports no size, if the kernel was started with root=.
# Right: the files arrive.
need busybox
mkdir /ram; mount -t ramfs none /ram
echo hello | tee motd >packed; tar czf a.tgz packed
quietly busybox httpd -p 127.0.0.1:8080 -h .
manifest <<'END'
- file: [/ram/motd: {ensure: present, source: "http://127.0.0.1:8080/motd"}]
- archive: [/ram/a.tgz: {ensure: present, url: "http://127.0.0.1:8080/a.tgz", extract_parent: /ram, creates: /ram/packed}]
END
applies
has_text /ram/motd hello
has_text /ram/packed hello
