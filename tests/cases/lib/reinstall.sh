# A machine that is installed again, and keeps its /home.

# first_install: an empty /home. `reinstall` brings back the accounts of that moment, and keeps all other files.
first_install() { mount -t tmpfs -o mode=755 none /home; mkdir accounts; cp -a /etc/{passwd,group,shadow,gshadow,subuid,subgid} accounts/; }
reinstall() { cp -a accounts/* /etc/; rm -rf /var/lib/ccm; }
