# A vendor's script loads rules with a program of its own name, and leaves no process. It subscribes with `ensure: unmanaged`.
# Right: the rules are loaded, also by an undo. Once the script is disabled, the run says that it is not refreshed.
. "$LIB/init-scripts.sh"
scripts_only; loader shaper shaper
rules() {
    manifest <<END
- file: [/etc/shaper.conf: {content: $1}]
- service: [shaper: {ensure: unmanaged, subscribe: ["file#/etc/shaper.conf"]}]
END
}
rules new; applies --undoable m.yaml; has_text /run/loaded new; stable
ends 0 ccm undo; has_text /run/loaded old
mv /etc/init.d/{S,K}35shaper; rm -r /var/run/ccm-jobs
rules newer; applies; has_text /run/loaded old
grep -q 'not refreshed' out.txt || fail "the refresh is skipped silently"
