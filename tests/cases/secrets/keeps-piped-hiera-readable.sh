# A script pipes a version into --hiera.
# Right: the new file is readable for all.
manifest <<<'- file: [/srv/out: {content: "v={{ Data.version }}"}]'
applies m.yaml --hiera - <<<'data: {version: release-2}'; has_modes 644 /srv/out
