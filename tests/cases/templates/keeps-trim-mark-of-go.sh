# A Go template trims with `{{- `.
# Right: it is rendered.
mkdir templates; echo 'workers= {{- .Data.workers }}' >templates/app.conf
manifest <<<'- scaffold: [/srv/app: {source: templates, engine: go}]'; echo 'data: {workers: 4}' >>m.yaml
applies; has_text /srv/app/app.conf workers=4
