# Two steps run only while the board has its factory name. The first one renames it.
# Right: the second still runs.
hostname raspberrypi; echo raspberrypi >/etc/hostname
manifest <<'END'
- hostname: [sensor1: {control: {if: 'Facts.host.info.hostname == "raspberrypi"'}}]
- file: [/etc/first-boot: {content: done, control: {if: 'Facts.host.info.hostname == "raspberrypi"'}}]
END
applies; has_text /etc/first-boot 'done'
