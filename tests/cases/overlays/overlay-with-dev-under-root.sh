# The user copies a skeleton onto an image with --root. Like many skeletons, it has /dev/log.
# Right: the error names --root as the cause, and does not advise --remount. A copy to the image's path works.
. "$LIB/overlay.sh"
mkdir -p site/overlay/dev /img/{etc,dev,sys,proc}; ln -s ../tmp/log site/overlay/dev/log; cp /etc/{passwd,group,os-release} /img/etc
sed -i 's,/out:,/:,' site/manifest.yaml; refuses 4 '--root mounts its own /dev' --root /img site
exits 1 grep -F -- --remount out.txt || fail "wrong advice"
mv site/overlay/dev .
for name in sys proc; do
    install -D /dev/null site/overlay/$name/.empty; refuses 4 "--root mounts its own /$name" --root /img site; rm -r site/overlay/$name
done
mv dev site/overlay
sed -i 's,\[/:,[/img:,' site/manifest.yaml; applies site
[ "$(readlink /img/dev/log)" = ../tmp/log ] || fail "the image lacks /dev/log"
