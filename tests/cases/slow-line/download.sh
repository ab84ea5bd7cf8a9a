# A board downloads a file over 64 kbit/s and 600 ms. Then its line is throttled to 16 kbit/s, and 1.4 MB take more than ten minutes.
# Right: both downloads are finished, and hardly anything is sent twice.
# Tier: system
. "$LIB/downloads.sh"
. "$LIB/slow-line.sh"
distant_web; pulls
far 600; slow 64; noise www/app 600000; wants www/app; carries 600000 installs www/app
slow 16; noise www/app 1400000; wants www/app; carries 1400000 installs www/app
