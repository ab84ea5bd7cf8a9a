# An editor reads the schema of manifests.
# Right: it has the true defaults, and a type can be a map with `name`.
need jq
ends 0 ccm help schema
jq -e '.definitions.file.properties.replace.default' out.txt >/dev/null || fail "replace has lost its default"
jq -e '.definitions.resource.properties.file.type // ["object"] | index("object")' out.txt >/dev/null || fail "a type must be a list"
