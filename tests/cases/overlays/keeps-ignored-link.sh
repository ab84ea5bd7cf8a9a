# .ccmignore lists a symlink to a folder of the laptop. On the target, a command creates that folder.
# Right: the site is sent, and `fileExists` finds the folder, as in a local run.
. "$LIB/overlay.sh"
mkdir /elsewhere; ln -s /elsewhere site/build; echo build >site/.ccmignore
also "file: [/srv/found: {content: \"{{ fileExists('build') }}\"}]" \
    'exec: [mkdir -p build && echo built >build/out: {provider: shell, in_folder: true}]' 'file: [/srv/a: {source: build/out}]'
for road in bundle ssh; do rm -f /srv/*; ends 0 send $road; has_text /srv/a built; has_text /srv/found true; done
