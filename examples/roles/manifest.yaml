# A site with four roles, for Debian and Ubuntu. The top of each role's manifest lists its parameters.
#
#     ccm apply --noop examples/roles
#
# The password of the relay belongs into a file that only root can read: see docs/sites.md.
ccm:
  resources:
    - apply:
        - ssh: {}
        - upgrades:
            data:
              upgrades_exclude: [postgresql-]
        - time:
            data:
              time_allow: [192.168.1.0/24]
        - relay:
            data:
              relay_host: smtp.example.org
              relay_admin: ops@example.org
