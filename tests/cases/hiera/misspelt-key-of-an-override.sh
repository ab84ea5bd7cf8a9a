# An override has a misspelt key, which nothing declares or reads. The default stays, and the uploads are removed.
# Right: the run stops, and `ccm check` fails, as for such a key in the `data` of an `apply`.
. "$LIB/slips.sh"
mkdir /srv/uploads
manifest <<<'- file: [/srv/uploads: {ensure: absent, force: true, control: {unless: Data.keep_uploads}}]'
cat >>m.yaml <<'END'
data: {keep_uploads: false}
hierarchy: {order: ["stage:{{ Facts.stage }}"]}
overrides:
  stage:prod: {keep_upload: true}
END
stop keep_upload --fact stage=prod m.yaml; [ -d /srv/uploads ] || fail "the uploads are gone"
mistake keep_upload --fact stage=test m.yaml
sed -i 's/^data: {/&keep_upload: null, /' m.yaml; silent --fact stage=prod m.yaml
