# role DATA CONTENT: the role `role` has these defaults, and writes that content to /srv/out.
role() { mkdir role; manifest role/manifest.yaml <<<"- file: [/srv/out: {content: \"$2\"}]"; echo "data: $1" >>role/manifest.yaml; }
