# The user copies the first manifest of `ccm help manifest`, which is called complete.
# Right: it runs on a fresh machine.
ends 0 ccm help manifest
awk '/^    /{found=1; print; next} found && NF{exit}' out.txt >m.yaml
applies; stable
