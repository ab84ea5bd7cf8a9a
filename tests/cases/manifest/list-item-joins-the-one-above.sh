# The second key is indented too far. YAML joins it to the comment of the first key, so its owner cannot log in.
# Right: the run stops with the position of the item, and `ccm check` fails.
. "$LIB/slips.sh"
manifest <<'END'
- user:
    name: deploy
    only_keys: true
    authorized_keys:
      - ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIHn4Zr2Qe6b9yTq1sYdK7mLx5vWc8pUf3gRi0oEa2Nbb laptop
        - ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIHn4Zr2Qe6b9yTq1sYdK7mLx5vWc8pUf3gRi0oEa2Ncc builder
END
stop m.yaml:7:13
exits 2 getent passwd deploy || fail "the user is created"
