# Checks one entry of time_servers or time_allow, since a rule does not look into a list. It changes nothing.
data:
  # One line of text. An empty one would allow every network.
  # @validate value matches "^[\\w:][\\w.:/ -]*$"
  time_entry:

ccm:
  resources:
    - file: {name: /dev/null, ensure: present, control: {if: "false"}}
