# Files are seeded with `replace: false`. The `control` of their role, of its caller or of the file tests a path that the run creates after a purge.
# Right: the files keep their content. A skipped role that is missing does not hold the purge.
mkdir files /srv/app; echo a >files/a; touch /srv/app/stray
for name in earlier later inner own served; do
    echo precious >/srv/app/$name
    manifest $name.yaml <<<"- file: [/srv/app/$name: {ensure: present, replace: false, content: initial}]"
done
manifest outer.yaml <<<'- apply: [inner.yaml: {}]'
need busybox; quietly busybox httpd -p 127.0.0.1:8080 -h "$PWD"; listens 8080
IF="control: {if: \"fileExists('/run/app')\"}"
manifest <<END
- apply: [earlier.yaml: {$IF}]
- file: [/srv/app: {ensure: directory, source: files, recurse: true, purge: true}, /run/app: {ensure: directory}]
- apply: [later.yaml: {$IF}, outer.yaml: {$IF}, missing.yaml: {control: {if: "fileExists('/run/never')"}}]
- file: [/srv/app/own: {ensure: present, replace: false, content: initial, $IF}]
- apply: ["http://127.0.0.1:8080/served.yaml": {$IF}]
END
applies; has_text <(cd /srv/app && echo *) 'a earlier inner later own served'
for name in earlier later inner own served; do has_text /srv/app/$name precious; done

# The role needs its parameter only for the first run.
printf '%s\n' data: '  # @require' '  token:' >>later.yaml
manifest <<'END'
- file: [/srv/app: {ensure: directory, source: files, recurse: true, purge: true}]
- apply: [later.yaml: {control: {unless: "fileExists('/srv/app/later')"}}]
END
applies; has_text /srv/app/later precious
