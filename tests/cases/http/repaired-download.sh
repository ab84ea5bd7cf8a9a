# A download is damaged once, under the right entity tag. Later the user, and then the server, correct a mistake.
# Right: each time, the very next run installs the file.
. "$LIB/downloads.sh"
web; noise www/app 200000; noise one 200000; noise two 200001; noise three 200002
wants one; refuses 4 checksum; cp -p one www/app; installs one
cp -p two www/app; wants three; for _ in 1 2 3; do refuses 4 checksum; done; wants two; installs two
wants three; for _ in 1 2 3; do refuses 4 checksum; done; cp -p three www/app; installs three
