# The writer of an archive has put the directory's size on disk into its header. No data follows such a header.
# Right: all files are unpacked, as by tar.
. "$LIB/tar-headers.sh"
members app.tar 'app/ 5 4096' app/{a,b,c,d,e,f}' 0 - text'
unpacks app.tar
