# A server that gives only dates has a wrong file for some runs. Then the right one is restored, with its older date.
# Right: the very next run installs it.
. "$LIB/downloads.sh"
need python3
noise good 200000; noise www/app 200001; touch -d 2021-01-01 www/app
python3 -m http.server -b 127.0.0.1 -d www 8080 >/dev/null 2>&1 &
listens 8080
wants good
for _ in 1 2 3; do refuses 4 checksum; done
cp -p good www/app; installs good
