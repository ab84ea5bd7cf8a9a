# The user copies dotfiles from a checkout of git, which has no private modes, over a home.
# Right: the content arrives, and what was private stays private.
mkdir -p home/.gnupg; echo new >home/.netrc; echo armor >home/.gnupg/gpg.conf
mkdir -p /srv/home; mkdir -m 700 /srv/home/.gnupg; install -m 600 /dev/null /srv/home/.netrc
manifest <<<'- file: [/srv/home: {ensure: directory, source: home, recurse: true}]'
applies; has_text /srv/home/.netrc new
has_modes 600 /srv/home/.netrc; has_modes 700 /srv/home/.gnupg; stable
