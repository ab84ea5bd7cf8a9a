# The source of a purged directory is, or contains, a git submodule. A plain clone and `git archive` leave it empty.
# Right: nothing is removed, however the site travels. Once the submodule is checked out, `purge` works.
# Tier: slow
. "$LIB/ssh.sh"
need git
umask 022; git config --global user.name test; git config --global user.email test@example.org; git config --global protocol.file.allow always
mkdir -p theme repo/{www,hosts/a,other}; echo style >theme/style; echo page | tee repo/www/index >repo/other/file
for folder in theme repo; do quietly git -C $folder init; quietly git -C $folder add .; quietly git -C $folder commit -m all; done
quietly git -C repo submodule add /case/theme 'www/my #theme'; quietly git -C repo commit -m theme
quietly git clone repo site; mkdir -p site/hosts/a
quietly ccm bundle keygen -s key -p key.pub
THEME='/srv/www/my #theme' FILE_COPY='ensure: directory, recurse: true'
fill() { mkdir -p "$THEME"; echo old >"$THEME/style"; }
# spares ARGUMENTS: the run must fail, and leave the theme alone.
spares() { refuses 4 'git submodule that is not checked out' "$@"; has_text "$THEME/style" old; }
for copy in "file: [%s: {$FILE_COPY" 'scaffold: [%s: {ensure: present'; do
    manifest site/manifest.yaml <<<"- ${copy/\%s/\"$THEME\"}, source: 'www/my #theme', purge: true}]"; fill
    case $copy in
        file*) spares site ;;
        *) refuses 1 'is empty' site; has_text "$THEME/style" old ;;
    esac
    manifest site/manifest.yaml <<<"- ${copy/\%s//srv/www}, source: www, purge: true}]"
    manifest site/hosts/a/manifest.yaml <<<"- ${copy/\%s//srv/www}, source: ../../www, purge: true}]"
    spares site; spares --noop site; spares site/hosts/a
    cd site/hosts/a || exit; spares manifest.yaml; rm out.txt; cd /case || exit
    quietly git -C site add .; quietly git -C site commit -m manifests
    quietly git -C site archive --prefix=site-main/ -o ../site.tgz HEAD; spares site.tgz
    rm -r /srv/www; applies site; stable site
done

# Another resource purges the same directory.
manifest site/m.yaml <<END
- file: [/srv/www: {$FILE_COPY, source: other, purge: true}]
- scaffold: [/srv/www: {ensure: present, source: www}]
END
fill; applies site/m.yaml; has_text "$THEME/style" old
manifest site/m.yaml <<END
- file: [/srv/www: {$FILE_COPY, source: www}]
- scaffold: [/srv/www: {ensure: present, source: other, purge: true}]
END
applies site/m.yaml; has_text "$THEME/style" old

# The .gitmodules travels, or it stays behind.
target gate 2201; installed; on gate mkdir -p "$THEME"; on gate touch "$THEME/style"
install -Dm644 key.pub /etc/choria/ccm/keys/site.pub; fill
for rules in '' '.git*'; do
    echo "$rules" >site/.ccmignore
    for site in site site/hosts/a; do
        ends 0 ccm bundle create $site -o site.ccm --key key; spares site.ccm
        refuses 4 'git submodule that is not checked out' --host gate $site
    done
done
on gate test -e "$THEME/style" || fail "the target has lost its theme"
rm -r /etc/choria/ccm/keys

# A dry run allows for a command that checks the submodule out.
manifest site/m.yaml <<END
- exec: [fetch: {command: git submodule update --init, cwd: /case/site}]
- file: [/srv/www: {$FILE_COPY, source: www, purge: true}]
END
touch "$THEME/stray"; applies --noop site/m.yaml; applies site/m.yaml
has_text "$THEME/style" style; [ ! -e "$THEME/stray" ] || fail "nothing was purged"
