# A file prints a secret number, and then a secret text after a test.
# Right: only its owner can read it.
. "$LIB/printed-data.sh"
. "$LIB/secret-data.sh"
for text in '{{ Data.pin }}' '{{ Data.token != "" ? Data.token : "none" }}'; do
    rm -f /etc/out; prints "$text"; add_secrets '{pin: 482915, token: correct-horse}'; applies; has_modes 600 /etc/out
done
