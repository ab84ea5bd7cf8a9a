# A bundle replaces one whose number is above the time of the machine that packs it.
# Right: the new bundle is the newer one.
. "$LIB/marked-site.sh"
trust_key; site old; sign site.ccm --counter 9000000000; cp site.ccm old.ccm; applies site.ccm
site new; sign site.ccm; applies site.ccm; has_text /etc/mark new
refuses 1 older old.ccm
