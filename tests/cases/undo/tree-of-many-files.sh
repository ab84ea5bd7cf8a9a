# A site copies an application of 20,000 small files, which is the most that a bundle may hold, and links to it.
# Right: the dry run, the run with a journal, the list of runs and the undo each take at most 16 MiB.
# So does a run that purges the copy and replaces all its files, and its undo. A diff names every path, and may add 6 MiB.
# Tier: system
. "$LIB/load.sh"
release() {
    for i in $(seq 200); do
        dir=site/app/package$i/lib; mkdir -p $dir
        for j in $(seq 100); do echo "$1 $j" >$dir/module-$i-$j.js; done
    done
}
has() { [ "$(grep -rl "^$1 " /srv/app | wc -l)" = 20000 ] || fail "the copy lacks $1 files"; }
release old
manifest site/manifest.yaml <<'END'
- file: [/srv/app: {ensure: directory, source: app, recurse: true}]
- link: [/srv/current: {target: /srv/app}]
END
small 'the dry run' ccm apply --noop site
MOST=$((MOST + 6144)) small 'the dry run with a diff' ccm apply --noop --diff site
small 'the run' ccm apply --undoable site; has old
small history ccm history

release new
manifest site/manifest.yaml <<<'- file: [/srv/app: {ensure: directory, source: app, recurse: true, purge: true}]'
small 'the update' ccm apply --undoable site; has new
small 'the undo of the update' ccm undo; has old
small undo ccm undo
[ ! -e /srv/app ] || fail "the copy is not undone"
verdict
