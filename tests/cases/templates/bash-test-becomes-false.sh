# The user puts a bash script with one test, `[[ "$1" == "start" ]]`, among the templates of a scaffold.
# Right: the run stops, and names the place. jet reads the test as its own action, and would write `if false`.
. "$LIB/first-change.sh"
mkdir templates
printf '%s\n' '#!/bin/bash' 'if [[ "$1" == "start" ]]; then echo started; fi' >templates/run.sh
manifest <<<'- scaffold: [/srv/app: {source: templates}]'
refuses 1 run.sh:2; unwritten /srv/app
