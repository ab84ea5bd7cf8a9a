# Dry runs of a command that another one follows. No command runs.
. "$LIB/slips.sh"
# accepts COMMAND...: each dry run must succeed, and reach the later command.
accepts() {
    for line; do
        { printf -- '- exec:\n    - first:\n        provider: shell\n        command: |\n'
          sed 's/^/          /' <<<"$line"; echo '    - later: {command: "true"}'; } | manifest
        applies --noop m.yaml; has exec#later
    done
}
