# A site owns a conf.d folder, into which somebody has put a file, symlinks and a FIFO by hand.
# Right: `purge` needs no source. It removes that file and the links. Managed files, `keep`, folders and the FIFO stay.
. "$LIB/retire.sh"
mkdir -p /srv/conf.d/{sub,empty} /srv/other; cd /srv/conf.d || exit
touch by-hand.conf .hidden README sub/deep key /srv/other/file; ln -s ../other folder; ln -s nowhere dangling; mkfifo pipe
cd /case || exit
manifest role.yaml <<<'- file: [/srv/conf.d/role.conf: {content: x}]'
manifest <<'END'
- file:
    - /srv/conf.d: {ensure: directory, purge: true, keep: [README]}
    - /srv/conf.d/ours.conf: {content: x}
- exec: [/bin/false: {creates: /srv/conf.d/key}]
- apply: [role.yaml: {}]
END
applies --noop --diff m.yaml; reports /srv/conf.d/by-hand.conf; there /srv/conf.d/by-hand.conf
applies --undoable m.yaml; ends 0 ccm undo; there /srv/conf.d/{by-hand.conf,.hidden,folder,dangling}
applies; gone /srv/conf.d/{by-hand.conf,.hidden,folder,dangling}
there /srv/conf.d/{ours.conf,role.conf,key,README,sub/deep,empty,pipe} /srv/other/file
stable
