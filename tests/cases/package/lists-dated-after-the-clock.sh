# A board without a battery starts with a date before that of its package lists. A stick brings a security update, or the mirror is gone.
# Right: one plain warning names `refresh: 0s`, which installs the update. Nothing is fetched for the clock's sake, and a minute is no reason to warn.
# Tier: slow
. "$LIB/apt.sh"
. "$LIB/slips.sh"
empty_apt; deb main radio 1; publish main
manifest <<<'- package: [radio: {ensure: latest}, "*": {ensure: latest}]'
applies; unwarned
mv /srv/main /srv/away
touch -d '+1 minute' /var/lib/apt/lists{,/partial}
stable; unwarned
touch -d '+199 days' /etc/apt/sources.list{,.d}; touch -d '+200 days' /var/lib/apt/lists{,/partial}
stable; [ "$(grep -c 'refresh: 0s' out.txt)" = 1 ] || fail "not one warning: $(cat out.txt)"
ends 0 ccm ensure package radio; unwarned

deb main radio 2; publish main
stable; warned 'refresh: 0s'
cp m.yaml plain.yaml; allows '[lists-ahead]'; stable; unwarned; mv plain.yaml m.yaml
sed -i 's/latest/latest, refresh: 0s/g' m.yaml; applies; unwarned
installed radio 2 || fail "no update"
