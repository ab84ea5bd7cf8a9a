cd /etc/pam.d; echo new >edited; echo new >made; /bin/rm -r gone; /bin/ln -sf made link
