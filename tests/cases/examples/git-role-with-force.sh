# A build has edited tracked files of a checkout, and has left new files. The user sets git_force.
# Right: the edits are dropped, but no other file or commit is lost. Only a new commit refreshes.
# Tier: system
. "$LIB/git-role.sh"
OPTIONS='git_force: true'
publish lib/code 1; deploys main 1
put "$APP/version" edited; put "$APP/settings" mine; put "$APP/staged" mine; app add staged; publish version 2
applies --noop m.yaml; has_text "$APP/version" edited
is_refused v9 'has no tag'
deploys main 2; has_text "$APP/settings" mine; has_text "$APP/staged" mine

touch -d yesterday "$APP/version"; stable --noop m.yaml
put "$APP/version" edited; rm -r "${APP:?}/lib"
ends 2 ccm apply --detailed-exitcodes m.yaml; has_text "$APP/version" 2; has_text "$APP/lib/code" 1; stays main

rm "$APP/version"; put "$APP/version/notes" mine; is_refused main 'move them away'; rm -r "$APP/version"; applies
rm -r "${APP:?}/lib"; put "$APP/lib" mine; is_refused main 'move them away'; rm "$APP/lib"; applies
publish settings theirs; is_refused main 'cannot check out'
put "$APP/version" fixed; quietly app commit -am fix; put "$APP/version" edited; is_refused main 'has commits that are not in'
