# An overlay was checked out under the umask 002.
# Right: /etc gets no write permission for its group, and a folder of the overlay keeps its mode.
(umask 002; mkdir -p overlay/etc/app; echo on >overlay/etc/app/conf)
echo '- file: [/: {ensure: directory, source: overlay, recurse: true}]' | manifest
applies; stable; has_modes '755 775' /etc /etc/app
