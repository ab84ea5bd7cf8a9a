# An archive marks a directory in the old way: as a file whose name ends with a slash.
# Right: it becomes a directory, as with tar.
. "$LIB/tar-headers.sh"
members app.tar 'app 0 - text' 'cache/ 0 0'
unpacks app.tar
