# A site has a private .env, another signing key or an identity, at its top or in a role outside its folder.
# Right: no bundle is made, until .ccmignore lists the file or the manifest allows it. Public files and a site's own keys of ssh are packed.
. "$LIB/slips.sh"
need git age ssh-keygen
umask 022; quietly ccm bundle keygen -s key -p key.pub
mkdir -p repo/{site/files,role}; quietly git init repo
manifest repo/site/manifest.yaml <<<'- apply: [../role: {}]'
manifest repo/role/manifest.yaml <<<'- file: [/srv/out: {content: x}]'
packed() { ends 0 ccm bundle create repo/site -o site.ccm --key key; unwarned; }
# refused FILE: that file of the repository stops the bundle, which is made without it.
refused() {
    rm -f site.ccm; ends 1 ccm bundle create repo/site -o site.ccm --key key; has "repo/$1 is"; has '[packed-secret]'
    [ ! -e site.ccm ] || fail "a bundle has $1"
    echo "/$1" >repo/.ccmignore; packed; exits 1 grep "$1\$" out.txt || fail "$1 is packed"
    rm repo/.ccmignore "repo/$1"
}
for folder in site site/files role; do
    for name in .env .hiera; do install -m 640 /dev/null repo/$folder/$name; refused $folder/$name; done
    quietly ccm bundle keygen -s repo/$folder/old -p repo/$folder/old.pub; refused $folder/old
    quietly age-keygen -o repo/$folder/keys.txt; refused $folder/keys.txt
done
age-keygen 2>/dev/null | tail -n 1 >repo/site/bare; refused site/bare
quietly ssh-keygen -t ed25519 -N '' -f repo/site/identity; refused site/identity

# Each way to make git ignore a file.
mkdir -p ~/.config/git
for list in repo/.gitignore repo/.git/info/exclude ~/.config/git/ignore; do
    echo .env >$list; touch repo/site/.env; refused site/.env; rm $list
done
echo files/ >repo/.gitignore; touch repo/site/files/.env; refused site/files/.env

echo .env >repo/.gitignore; echo PORT=80 >repo/site/.env; quietly git -C repo add -f site/.env
quietly ssh-keygen -t ed25519 -N '' -f repo/site/files/ssh_host_key
echo 'The file holds AGE-SECRET-KEY-1..., in a line of its own, and must never be copied into this site:
AGE-SECRET-KEY-1EXAMPLE' >repo/site/README
packed; has site/.env; has ssh_host_key
# A site that was generated into an ignored folder.
quietly git -C repo rm --cached site/.env; echo /site >repo/.gitignore; packed; has site/.env

chmod 600 repo/site/.env; quietly age-keygen -o repo/role/keys.txt
ends 1 ccm bundle create repo/site -o site.ccm --key key; has .env; has keys.txt
echo '  allow_warnings: [packed-secret]' >>repo/site/manifest.yaml
packed; has keys.txt; applies site.ccm --key key.pub; has_text /srv/out x
