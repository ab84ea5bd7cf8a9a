# Checks one entry of upgrades_origins or upgrades_exclude, since a rule does not look into a list. It changes nothing.
data:
  # One line without a double quote, which apt cannot read. An empty one would exclude every package.
  # @validate value matches "^[^\"\\n]+$"
  upgrades_entry:

ccm:
  resources:
    - file: {name: /dev/null, ensure: present, control: {if: "false"}}
