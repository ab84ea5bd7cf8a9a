# The file that `secrets` names is a symlink to a plain file in the site.
# Right: no bundle has the secret.
. "$LIB/overlay.sh"
mkdir site/stages; (umask 077; echo 'data: {password: correct-horse}' >site/stages/live.yaml)
ln -s stages/live.yaml site/secrets.yaml; echo '  secrets: [secrets.yaml]' >>site/manifest.yaml
applies site
ends 1 send bundle; says 'not encrypted'; [ ! -e site.ccm ] || fail "a bundle is written"
