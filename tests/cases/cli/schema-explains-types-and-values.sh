# An author completes a type and a provider in an editor, and writes `enable: yes`.
# Right: the schema has what yaml-language-server needs to insert the type with its list, describe it, offer `shell`, and explain the mistake without a regular expression.
need jq
ccm help schema >schema.json || fail "no schema"
has() { jq -e "$2" schema.json >/dev/null || lacks+=" $1;"; }
has "type and description of each resource type" '.definitions.resource.properties | length > 0 and all(.type[0] == "array" and .description != null)'
has "the providers of exec" '[.definitions.exec.properties.provider | .. | strings] | index("shell")'
has "patternErrorMessage" '.definitions.service.properties | [.enable, .subscribe] | all(has("patternErrorMessage"))'
has "a message for each pattern of a property" '[.. | .properties? | objects | .[] | objects | ., (.items | objects) | select(.pattern | type == "string")] | length > 50 and all(has("patternErrorMessage"))'
# The editor inserts 0 for a property whose first type is a number: `uid: 0` is root.
has "integers without a suggested 0" '[.. | .type? | arrays | select(index("integer"))] | length > 5 and all(.[0] == "string")'
has "text without the offers true and false" '[.definitions.file.properties.owner, .properties.ccm.properties.pre_message | ., .anyOf[]? | .type] | flatten | index("string") and (index("boolean") | not)'
has "a second proposal for a switch, so that its default is not inserted" '.definitions.file.properties.parents.examples == [true]'
has "a hover without a repeated title" 'has("title") | not'
[ -z "$lacks" ] || fail "the schema lacks:$lacks"
