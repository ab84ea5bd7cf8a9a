# A role writes the `run` script of a service, and its caller enables that service.
# Right: the dry run succeeds, as the real run does.
need sv
mkdir -p /etc/service
manifest role.yaml <<<'- file: [/etc/sv/demo/run: {ensure: present, parents: true, mode: "0755", content: "#!/bin/sh"}]'
manifest <<<$'- apply: [role.yaml: {}]\n- service: [demo: {provider: runit, ensure: unmanaged, enable: true}]'
applies --noop m.yaml; applies
