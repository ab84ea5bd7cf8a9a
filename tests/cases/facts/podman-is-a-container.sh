# ccm runs in a container of Podman, which marks it with a file.
# Right: the fact names Podman.
rm -f /.dockerenv; : >/run/.containerenv
manifest <<<'- file: [/srv/system: {content: "{{ Facts.host.info.virtualizationSystem }}"}]'
applies; has_text /srv/system podman
