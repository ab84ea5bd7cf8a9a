# A site in a folder names a private file of the device in `secrets`.
# Right: the file that gets the value is private.
. "$LIB/device-secrets.sh"
site /etc/ccm/secrets.yaml; provision /etc/ccm/secrets.yaml
applies site; has_token
