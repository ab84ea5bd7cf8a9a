# A site has folders such as `home` and `srv/www`, and is applied from its own directory, so their paths stay relative.
# Right: they are not taken for /home and /srv/www. A source that does lie in its target is refused, unless `purge` spares it.
COPY='ensure: directory, recurse: true'
mkdir -p home srv/www /home/ann /srv/www; echo new | tee home/.vimrc srv/www/index >/dev/null; touch /srv/www/old
manifest <<END
- file: [/home/ann: {$COPY, source: home}]
- file: [/srv/www: {$COPY, source: srv/www, purge: true}]
- file: [/srv/all: {$COPY, source: .}]
END
applies
has_text /home/ann/.vimrc new; has_text /srv/all/home/.vimrc new; [ "$(ls /srv/www)" = index ] || fail "/srv/www has: $(ls /srv/www)"
manifest <<<'- scaffold: [/srv/www: {ensure: present, source: srv/www, purge: true}]'
applies; stable

# The user cannot enter the directory above the site.
mkdir -p /srv/closed/site/home; install -d -o nobody /srv/own; chmod 700 /srv/closed; cp home/.vimrc /srv/closed/site/home/
manifest /srv/closed/site/m.yaml <<<"- file: [/srv/own/copy: {$COPY, source: home, purge: true}]"
ends 0 env -C /srv/closed/site setpriv --reuid nobody --clear-groups env HOME=/srv/own ccm apply m.yaml
has_text /srv/own/copy/.vimrc new

mkdir -p /srv/app/site/files; cd /srv/app/site || exit; echo new >files/index
manifest <<<"- file: [/srv/app/site/files/copy: {$COPY, source: files}]"
refuses 4 'cannot be copied into itself' m.yaml
for resource in "file: [/srv/app: {$COPY" "file: [/srv/app: {keep: [other], $COPY" 'scaffold: [/srv/app: {ensure: present'; do
    manifest <<<"- $resource, source: files, purge: true}]"
    refuses 4 'would remove the source' m.yaml
    has_text files/index new
done
manifest <<<"- file: [/srv/app: {$COPY, source: files, purge: true, keep: [site]}]"
applies; stable; has_text /srv/app/index new
manifest <<END
- file: [/srv/app/site: {ensure: directory}]
- scaffold: [/srv/app: {ensure: present, source: files, purge: true}]
END
applies; stable; has_text files/index new
mkdir files/site; refuses 4 'would remove the source' m.yaml
