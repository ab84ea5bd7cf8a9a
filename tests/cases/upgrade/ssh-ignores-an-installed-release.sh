# The target has the last release in its PATH, whose messages may have the same version as ours.
# Right: --host sends this ccm, which does the run.
# Tier: system
. "$LIB/ssh.sh"
need ccm-released
target gate 2201
cp "$(command -v ccm-released)" /opt/box/ccm
manifest <<<'- exec: [cat /proc/$PPID/exe >/srv/runner: {provider: shell}]'
applies --host gate m.yaml
on gate chmod +x /srv/runner
has_text <(on gate /srv/runner --version) "$(ccm --version)"
exits 1 on gate cmp -s /srv/runner /opt/box/ccm || fail "the release has done the run"
