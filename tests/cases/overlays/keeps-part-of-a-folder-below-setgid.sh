# The target's temporary folder is setgid. A computed source with `purge` names a folder of which only one file was sent.
# Right: the copy is refused, and removes nothing.
. "$LIB/overlay.sh"
chmod g+s /tmp; mkdir /out; echo new | tee site/overlay/{one,two} /out/two >/dev/null; TOP=site/lone.yaml
manifest $TOP <<<"- file: [/srv/one: {source: overlay/one}, /out: {ensure: directory, recurse: true, purge: true, source: \"{{ 'overlay' }}\"}]"
ends 4 send ssh; says 'only a part of overlay was sent'; has_text /out/two new
