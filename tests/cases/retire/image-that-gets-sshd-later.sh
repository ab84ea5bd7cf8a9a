# An image has no sshd yet, but its settings name the files of keys. The site drops an administrator, and then the key of root.
# Right: the account is closed, since root has a key in such a file. That last key stays.
. "$LIB/retire.sh"
mkdir -p image/{etc/ssh/keys,root,home}
echo 'root:*:0:0::/root:/bin/sh' >image/etc/passwd; echo 'root:x:0:' >image/etc/group
echo 'AuthorizedKeysFile /etc/ssh/keys/%u' >image/etc/ssh/sshd_config
key='ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIOMqqnkVzrm0SdG6UOoqKLsabgH5C9okWi0dh2l9GKJl'
keys="- file: [/etc/ssh/keys/root: {content: \"$key\\n\", mode: '0644'}]"
revision <<END; applies --root image m.yaml
- user: [bob: {password: '\$6\$salt\$$(printf 'a%.0s' {1..86})', shell: /bin/sh}]
$keys
END
revision <<<"$keys"; applies --root image m.yaml; exits 1 grep -rq '^bob:\$' image/etc || fail "bob keeps his password"
revision <<<"$(files a)"; mkdir image/srv; ends 4 ccm apply --root image m.yaml; there image/etc/ssh/keys/root
