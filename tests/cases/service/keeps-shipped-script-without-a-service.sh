# The firmware has a disabled script. The site ships its own under the name that the boot starts, and has no `service` for it.
# Right: that name is written, and the boot starts the site's script.
. "$LIB/numbered-scripts.sh"
scripts_only
script /etc/init.d/K60preview preview previewd 101; script S60preview preview previewd 102
manifest <<<'- file: [/etc/init.d/S60preview: {source: S60preview, mode: "0755"}]'
applies; stable; boot; runs previewd 102 || fail "/etc/init.d has $(ls /etc/init.d)"
