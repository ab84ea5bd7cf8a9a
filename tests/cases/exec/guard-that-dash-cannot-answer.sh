# A guard has the syntax of bash, or an expression of ccm, and /bin/sh is dash.
# Right: the resource fails before its command, and a dry run says so where it can. A test of an empty value only warns.
. "$LIB/slips.sh"
need dash
ln -sf dash /bin/sh
guard() { manifest <<<"- exec: [touch /srv/ran: {provider: shell, unless: '$1'}]"; }
for question in '[[ -d /srv ]]' '[ a == a ]' 'source /etc/profile' 'Data.on == true' 'false &>/dev/null'; do
    guard "$question"; refuses 4 '[shell-syntax]'
    [ ! -e /srv/ran ] || fail "$question has let the command run"
done
refuses 4 '[shell-syntax]' --noop m.yaml
guard '[ $(cat /srv/ran) = done ]'; warns 'has not understood'
[ -e /srv/ran ] || fail "the command has not run"
