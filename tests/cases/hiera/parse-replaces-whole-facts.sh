# `ccm hiera parse` gets a file of facts with one key of `host`, and no --explain.
# Right: the file replaces the whole fact `host`. Scripts may depend on that.
echo 'host: {role: web}' >facts.yaml
echo "data: {os: \"{{ lookup('facts.host.info.os', 'none') }}\"}" >data.yaml
ends 0 ccm hiera parse data.yaml --facts facts.yaml --query os
has_text out.txt '"none"'
