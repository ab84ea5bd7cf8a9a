# The user writes each bundle to a new folder, without --counter. The machine gets the new bundle, and then the old one.
# Right: it refuses the old one.
. "$LIB/marked-site.sh"
trust_key; mkdir january march
site old; sign january/site.ccm; sleep 1; site new; sign march/site.ccm
applies march/site.ccm; has_text /etc/mark new
refuses 1 older january/site.ccm; has_text /etc/mark new
