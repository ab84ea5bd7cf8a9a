# A command ends with the `&>` of bash, and /bin/sh is dash, which then always succeeds.
# Right: the resource fails whenever the command is due. A command for bash, and one that is not needed, are quiet.
. "$LIB/slips.sh"
need dash
ln -sf dash /bin/sh
job() { manifest <<<"- exec: [job: {provider: shell, command: '$1'${2:+, $2}}]"; }
job 'false &>/dev/null'; refuses 4 '[shell-syntax]'; refuses 4 '[shell-syntax]' --noop m.yaml
echo '  allow_warnings: [shell-syntax]' >>m.yaml; applies; unwarned
job 'false &>/dev/null' 'creates: /etc'; applies; unwarned
job 'bash -c "true &>/dev/null"'; applies; unwarned
job 'true >/dev/null 2>&1'; applies; unwarned
ln -sf bash /bin/sh
job 'true &>/dev/null'; applies; unwarned
