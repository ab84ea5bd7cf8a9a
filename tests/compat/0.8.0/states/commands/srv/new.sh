for file in /srv/home/.ssh/authorized_keys /etc/large /etc/open /etc/rewritten; do echo new >$file; done
