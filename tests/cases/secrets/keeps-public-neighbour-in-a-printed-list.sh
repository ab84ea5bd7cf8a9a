# A printed list keeps a name and a secret in one map. The file with only the name stays public.
(umask 077; echo 'data: {pw: Hunter2xyz}' >s.yaml)
printf 'data: {name: bobby}\nccm: {secrets: [s.yaml], resources_jet_file: l.jet}\n' >m.yaml
cat >l.jet <<'E'
[[ u := map("name", Data.name, "pw", Data.pw) ]]
- file:
    - /srv/name: {content: "hello [[ u.name ]]"}
    - /srv/pw: {content: "[[ u.pw ]]"}
E
applies; has_modes '644 600' /srv/name /srv/pw
