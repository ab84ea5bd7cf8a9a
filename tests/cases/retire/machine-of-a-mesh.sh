# Two machines of a mesh lose a module with a whole file and a block. Only the manifest of gw has `retire`.
# Right: both lose the block. Only gw loses the file, and what its own manifest has dropped.
. "$LIB/retire.sh"
mkdir -p modules/names
cat >modules/names/module.yaml <<'END'
facts:
  whole: {path: /srv/names, template: "{{ range .Machines }}{{ .Name }}\n{{ end }}"}
  block: {path: /srv/shared, shared: true, template: "of the mesh\n"}
END
# follows NAME MODULES: applies the roster as that machine.
follows() {
    echo "machines: {$1: {address: 192.0.2.1, modules: $2, manifest: m.yaml}}" >mesh.yaml
    ends 0 ccm mesh apply --node "$1"
}
echo own >/srv/shared
revision <<<"$(files kept old)"; follows gw '[names]'; there /srv/{names,old}; quietly grep -q mesh /srv/shared
revision <<<"$(files kept)"; follows gw '[]'; gone /srv/{names,old}; has_text /srv/shared own
follows gw '[]'; reports 'Changed Resources: 0'

rm -r /var/lib/ccm /srv/kept
manifest <<<"$(files kept old)"; follows nas '[names]'; quietly grep -q mesh /srv/shared
manifest <<<"$(files kept)"; follows nas '[]'; there /srv/{names,old}; has_text /srv/shared own
