# The user captures a file without secrets, and applies a clone of the site.
# Right: the clone needs no secrets.yaml.
. "$LIB/capture.sh"
put /etc/motd 644 hello
captures /etc/motd
through_git
stable clone
