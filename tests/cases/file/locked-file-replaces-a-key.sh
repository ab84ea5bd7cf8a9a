# A checkout was not unlocked, so a source still is the ciphertext of git-crypt.
# Right: the run stops, and the machine keeps its key.
. "$LIB/first-change.sh"
echo 'the working key' >/srv/tls.key; printf '\0GITCRYPT\0abcdefghijklmnopqrstuvwxyz' >tls.key
site <<<'- file: [/srv/tls.key: {source: tls.key, mode: "0600"}]'
stops git-crypt; has_text /srv/tls.key 'the working key'
