# Keeps a package at its latest version on Yocto, whose opkg has its lists in /var/lib/opkg/lists.
# Right: only the first run fetches the lists.
printf '%s\n' 'Package: app' 'Version: 1' 'Status: install ok installed' 'Architecture: all' | install -D /dev/stdin /var/lib/opkg/status
install /dev/stdin /usr/local/bin/opkg <<'END'
#!/bin/sh
case $1 in
    update) mkdir -p /var/lib/opkg/lists; echo fetched >>/var/lib/opkg/lists/all ;;
    *) cat /var/lib/opkg/status ;;
esac
END
manifest <<<'- package: [app: {ensure: latest, provider: opkg}]'
stable; stable
has_text /var/lib/opkg/lists/all fetched
