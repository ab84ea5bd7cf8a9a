# A user who is not root starts a trial. Right: the refusal advises sudo.
need systemctl setpriv
useradd --create-home ann
ends 1 env HOME=/home/ann setpriv --reuid ann --regid ann --clear-groups ccm ensure --confirm-within 10m file /home/ann/a --content new
grep -q 'with sudo' out.txt || fail "no advice: $(cat out.txt)"
