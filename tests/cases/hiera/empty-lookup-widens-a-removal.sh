# A path in data ends with a fact that this machine lacks. A command removes that path.
# Right: that command fails without running, and the other resources run.
. "$LIB/first-change.sh"
database
site "data: {cache: \"/srv/db/{{ lookup('facts.tenant') }}\"}" <<<'- exec: [clean: {command: "rm -rf {{ Data.cache }}"}]'
refuses 4 tenant; has_text /srv/db/table rows; has_text /srv/first x
