# A template prints or tests the host name, and has a slip in the site's own data further down.
# Right: `ccm check` fails without the facts of a target. It leaves only the values of the machine open.
manifest <<<"- file: [/srv/out: {content: \"{{ jet('a.jet') }}\"}]"; echo 'data: {all: [a, b], web: {port: 80}}' >>m.yaml
for header in '# [[ Facts.host.info.hostname ]]' '[[ if Facts.host.info.hostname ]][[ end ]]'; do
    for slip in '[[ Data.all ]]' '[[ Data.web.nope ]]' '[[ if Data.web.port == "80" ]]y[[ end ]]'; do
        printf '%s\n' "$header" "$slip" >a.jet; ends 1 ccm check m.yaml
        grep -q 'a.jet:2:' out.txt || fail "$slip is not named: $(cat out.txt)"
    done
done
echo '[[ info := Facts.host.info ]][[ Data.web.port ]][[ info ]]' >a.jet; ends 0 ccm check m.yaml
