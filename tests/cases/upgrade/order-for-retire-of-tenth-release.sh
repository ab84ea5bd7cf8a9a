# As order-for-retire.sh, for files that the tenth release has created. It is the last one without `retire`.
# Tier: system
released=ccm-0.10.0
need $released
. "$DATA/order-for-retire.sh"
