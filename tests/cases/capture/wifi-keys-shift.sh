# The user deletes the first of three networks, and captures again. No password is new, so the saved secrets.yaml stays in use.
# Right: the run is refused. No network gets the key of another.
. "$LIB/capture.sh"
card old; mkdir old/etc/config; echo ID=openwrt >old/etc/os-release; touch old/etc/openwrt_release
networks() { for name; do printf "config wifi-iface '%s'\n\toption key 'hush-%s'\n" $name $name; done; }
networks home things guest >old/etc/config/wireless
captures --root old /etc/config; mv site first
networks things guest >old/etc/config/wireless
captures --root old /etc/config
stable --root old site
cp first/secrets.yaml site/
refuses 1 _1_of_2 --root old site
networks things guest | cmp -s - old/etc/config/wireless || fail "the keys have moved: $(cat old/etc/config/wireless)"
