# A loop has different entries, but its name uses neither `Item` nor `Key`.
# Right: a strict run still refuses it.
manifest <<<'- exec: [/bin/true: {each: [a, b]}]'; echo '  strict: true' >>m.yaml
refuses 1 'have the same name'
