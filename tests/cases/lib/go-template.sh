# go_template DATA TEMPLATE: m.yaml renders this Go template to /srv/go/out.
go_template() {
    mkdir -p templates; printf '%s' "$2" >templates/out
    manifest <<<'- scaffold: [/srv/go: {source: templates, engine: go}]'
    echo "data: $1" >>m.yaml
}
