# The whole command is a reboot, and a resource follows. The case makes only dry runs.
# Right: each is refused.
for line in reboot /sbin/reboot 'systemctl reboot' 'shutdown -r now'; do
    manifest <<END
- exec:
    - first:
        provider: shell
        command: |
          $line
    - later: {command: "true"}
END
    refuses 4 unmarked-reboot --noop m.yaml
done
