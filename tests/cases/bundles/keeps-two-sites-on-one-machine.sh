# One machine gets two bundles, each packed from a folder called `site`. The one that was packed first comes last.
# Right: both are applied.
. "$LIB/marked-site.sh"
trust_key; site base; sign part-1.ccm; sleep 1; site app; sign part-2.ccm
applies part-2.ccm; applies part-1.ccm; has_text /etc/mark base
