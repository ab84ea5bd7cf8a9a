# Lets a device apply a signed site.ccm from a USB stick, without a login. See docs/stick.md.
# Put your site.pub into this folder. The top of ccm-stick lists its settings.
ccm:
  fail_on_error: true
  resources:
    - exec:
        - check for ccm:
            provider: shell
            command: echo 'the device has no ccm, so copy it to /usr/local/bin' >&2; false
            control: { unless: "any(['/usr/local', '/usr', ''], fileExists(# + '/bin/ccm') || fileExists(# + '/sbin/ccm'))" }
        - check the key:
            provider: shell
            command: echo 'site.pub is not a public key' >&2; false
            control: { unless: "file('site.pub') matches '(?m)^RW[A-Za-z0-9+/]{54}\\\\s*$'" }

    - file:
        - /etc/choria/ccm/keys/site.pub: { source: site.pub, parents: true, mode: "0644" }
        # With the line ends of Windows, the script would not start, and no stick could mend that.
        - /usr/local/sbin/ccm-stick: { content: '{{ replace(file("ccm-stick"), "\r", "") }}', parents: true, mode: "0755" }

    # One of these calls the script at boot, and for each stick.
    - apply:
        - systemd.yaml:
            control: { if: &systemd "fileExists('/lib/systemd/systemd') && fileExists('/lib/systemd/systemd-udevd')" }
        - openwrt.yaml:
            control: { if: "fileExists('/sbin/procd')" }
        - mdev.yaml:
            control: { if: "!fileExists('/sbin/procd')", unless: *systemd }
