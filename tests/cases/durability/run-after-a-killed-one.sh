# A run is killed after it has replaced ten files. The next run finds them right, and reports success. Then the power is cut.
# Right: the files are on the disk.
. "$LIB/ext4.sh"
card; files 10 old | manifest; applies; sync -f /srv
files 11 new | manifest; killed 11 m.yaml
files 10 new | manifest; stable
cut_power card; has_files 10 new /after/card/srv/f
