# Version 3 is forced onto a machine with version 2 and a full disk. Later, version 1 is offered.
# Right: the old bundle is refused.
. "$LIB/full-state.sh"
. "$LIB/marked-site.sh"
trust_key; site two; sign site.ccm --counter 2; applies site.ccm
site three; sign site.ccm --counter 3; fill_state; applies --allow-rollback site.ccm; free_state
site one; sign site.ccm --counter 1; ends 1 ccm apply site.ccm; has_text /etc/mark three
