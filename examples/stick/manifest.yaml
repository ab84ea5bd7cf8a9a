# Lets a device apply a signed site.ccm from a USB stick, without a login. See docs/stick.md.
# Put your site.pub into this folder. The top of ccm-stick lists its settings.
ccm:
  strict: true
  fail_on_error: true
  resources:
    - file:
        - /etc/choria/ccm/keys/site.pub: { source: site.pub, parents: true, mode: "0644" }
        - /usr/local/sbin/ccm-stick: { source: ccm-stick, parents: true, mode: "0755" }

    # One of these calls the script at boot, and for each stick.
    - apply:
        - systemd.yaml:
            control: { if: &systemd "fileExists('/lib/systemd/systemd') && fileExists('/lib/systemd/systemd-udevd')" }
        - openwrt.yaml:
            control: { if: "fileExists('/sbin/procd')" }
        - mdev.yaml:
            control: { if: "!fileExists('/sbin/procd')", unless: *systemd }
