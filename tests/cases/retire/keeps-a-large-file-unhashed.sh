# A site with `retire` ships a large program, and runs every few minutes.
# Right: a converged run opens it no more often than without `retire`.
. "$LIB/retire.sh"
need strace; head -c 1M /dev/urandom >program
file='- file: [/srv/program: {source: program}]'
count_opens() { ends 0 strace -f -y -o calls -e trace=/^open ccm apply m.yaml; opens=$(grep -cE '= [0-9]+</(srv|case)/program>' calls); }
revision_with "$file"; applies; count_opens; retiring=$opens
[ "$retiring" -gt 0 ] || fail "setup: strace shows no open"
manifest <<<"$file"; count_opens; [ "$retiring" = "$opens" ] || fail "with retire, it is opened $retiring times, not $opens"
