# ccm is started in the folder of a manifest, so its sources have relative paths.
# Right: `purge` never removes its source. A source that only looks like its target is copied, and so is one that `keep` spares.
mkdir -p /srv/app/www site/srv/www; echo page | tee /srv/app/www/index >site/srv/www/index
for copy in 'file: [%s: {ensure: directory, recurse: true' 'scaffold: [%s: {ensure: present'; do
    cd /srv/app || exit; manifest <<<"- ${copy/\%s//srv/app}, purge: true, source: www}]"
    refuses 4 'would remove the source'; has_text www/index page
    cd /case/site || exit; manifest <<<"- ${copy/\%s//srv/www}, purge: true, source: srv/www}]"
    rm -rf /srv/www; applies; has_text /srv/www/index page
done
manifest <<<'- file: [/srv/overlay: {ensure: directory, recurse: true, source: srv}]'; applies; has_text /srv/overlay/www/index page
manifest <<<'- file: [/case/site/srv/copy: {ensure: directory, recurse: true, source: srv}]'; refuses 4 'into itself'
cd /srv/app || exit; touch stray
manifest <<<'- file: [/srv/app: {ensure: directory, recurse: true, purge: true, source: www, keep: [www, m.yaml, out.txt]}]'
applies; has_text <(echo *) 'index m.yaml out.txt www'
