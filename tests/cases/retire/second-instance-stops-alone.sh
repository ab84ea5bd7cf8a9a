# Two scripts run one program, each with its own pid file. The next release drops one of the services.
# Right: that daemon stops, the other runs on, and the rest of the release is applied.
. "$LIB/numbered-scripts.sh"
. "$LIB/retire.sh"
scripts_only
script /etc/init.d/S60web web webd 101; script /etc/init.d/S61preview preview webd 102; boot
revision 'adopt: ["service#preview"]' <<<'- service: [web: {}, preview: {}]'; applies
revision <<<$'- service: [web: {}]\n- file: [/etc/release: {content: "2"}]'; echo '  fail_on_error: true' >>m.yaml
applies; has_text /etc/release 2
runs webd 101 && exits 1 runs webd 102 || fail "this runs: $(pgrep -a webd)"
