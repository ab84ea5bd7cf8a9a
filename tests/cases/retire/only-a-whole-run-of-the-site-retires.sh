# Two sites name one file. After the first drops it and another, its role is applied alone, then a selection, then all.
# Right: only the whole run retires. The shared file goes when its last site drops it.
. "$LIB/retire.sh"
manifest role.yaml <<<'- file: [/srv/role: {content: x}]'
revision <<'END'; applies
- file: [/srv/shared: {content: x}, /srv/dropped: {content: x}]
- apply: [role.yaml: {}]
END
SITE=shop TO=shop.yaml revision <<<'- file: [/srv/shared: {content: x}, /srv/shop: {content: x}]'; applies shop.yaml
revision <<<'- apply: [role.yaml: {}]'
stable role.yaml; stable --select file#/srv/role m.yaml; stable shop.yaml; there /srv/{shared,dropped}
applies; gone /srv/dropped; there /srv/{shared,shop,role}
SITE=shop TO=shop.yaml revision <<<'- file: [/srv/shop: {content: x}]'; applies shop.yaml; gone /srv/shared
