# A program from a release tarball, as a service of systemd.
#
#     ccm apply examples/release/manifest.yaml
#
# Change `version` to upgrade or to go back. Each version has a directory of its own, and the link
# `current` names the one that runs. It moves only after the download was verified and unpacked.
#
# The address and the checksums are placeholders: write those of your program.
data:
  version: "1.2.0"
  folder: "/opt/hello/{{ Data.version }}"
  downloads: https://example.org/hello/releases
  checksums:
    "1.2.0":
      amd64: "1111111111111111111111111111111111111111111111111111111111111111"
      arm64: "2222222222222222222222222222222222222222222222222222222222222222"
    "1.3.0":
      amd64: "3333333333333333333333333333333333333333333333333333333333333333"
      arm64: "4444444444444444444444444444444444444444444444444444444444444444"

ccm:
  resources:
    - user:
        - hello: { system: true }

    - file:
        - /opt/hello: { ensure: directory, mode: "0755" }
        - /etc/systemd/system/hello.service:
            ensure: present
            alias: unit
            mode: "0644"
            content: |
              [Unit]
              Description=Hello

              [Service]
              User=hello
              ExecStart=/opt/hello/current/bin/hello

              [Install]
              WantedBy=multi-user.target

    - archive:
        - "{{ Data.folder }}.tar.gz":
            ensure: present
            alias: release
            url: "{{ Data.downloads }}/hello-{{ Data.version }}-linux-{{ Facts.host.info.releaseArch }}.tar.gz"
            checksum: "{{ Data.checksums[Data.version][Facts.host.info.releaseArch] }}"
            extract_parent: "{{ Data.folder }}"
            strip: 1
            creates: "{{ Data.folder }}/bin/hello"
            cleanup: true

    - link:
        - /opt/hello/current:
            target: "{{ Data.version }}"
            require: [archive#release]

    - service:
        - hello:
            ensure: running
            enable: true
            subscribe: [link#/opt/hello/current, file#unit]
