# A board without a clock chip runs examples/first-boot. Its clock still shows the hour of its image, and one source or both are two months ahead.
# Right: the run fails, and does not write "Ready.". Once the dates agree, the next run upgrades.
# Tier: slow
. "$LIB/first-boot.sh"
sources main security; release security 2 '+60 days'
refuses 4 'not valid yet' /etc/ccm/site.yaml
release main 2 '+60 days'
refuses 4 'not valid yet' /etc/ccm/site.yaml
has_version 1; has_text /etc/motd Blank
# If no source is left, the upgrade fails by itself.
sed '/- check the clock:/,+3c\        - /bin/true: {}' /etc/ccm/site.yaml >m.yaml
refuses 4 'upgrades may be missing'
release main 2 '-1 hour'; release security 2 '-1 hour'
applies /etc/ccm/site.yaml
has_version 2; has_text /etc/motd Ready.
