# A copied file is damaged, but has its old size and time. The same tarball is applied again.
# Right: the file is repaired. Neither a time nor a record of the last run stands for its content.
. "$LIB/large-overlay.sh"
overlay 2 3; tar czf site.tgz site; applies site.tgz; stable site.tgz
file=/srv/root/usr/share/p2/f2.conf; touch -r $file stamp
printf X | dd of=$file conv=notrunc status=none; touch -r stamp $file
applies site.tgz; copied
