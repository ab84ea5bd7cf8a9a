# A user switches off the last setting of a jet template with {* *}, which the manual says jet drops.
# Right: the comment is not in the file, even though no action comes after it.
cat >net.jet <<'END'
vm.swappiness = [[ 10 ]]
{* only for the router
net.ipv4.ip_forward = 1
*}
END
manifest <<'END'
- file:
    - /srv/net.conf: {ensure: present, content: "{{ jet('net.jet') }}"}
END
applies
has_text /srv/net.conf 'vm.swappiness = 10'
