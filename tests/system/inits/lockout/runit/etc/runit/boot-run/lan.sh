/usr/sbin/lan
