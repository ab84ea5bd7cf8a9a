# A router has Linux 3.10, which lacks memfd_create, and no ccm. Its owner starts a trial with --host.
# Right: the trial is kept, also across a reset.
# Systems: linux-3.10
. "$CHECKOUT/tests/system/boards/versatile/lib.sh"
boot; runs_linux 3.10
manifest <<<'- file: [/etc/motd: {content: "managed\n"}]'
applies --host board --confirm-within 5m m.yaml; says 'Run 1 is kept'
boot
holds 'cat /etc/motd'; has_text board.txt managed
stable --host board m.yaml
