# A file prints a secret, and the plain data has the same number or word.
# Right: only its owner can read it.
. "$LIB/printed-data.sh"
. "$LIB/secret-data.sh"
for value in 5432 raspberry; do
    rm -f /etc/out; prints '{{ Data.pin }}'; add_secrets "{pin: $value}"; add_data "{plain: $value}"
    applies; has_text /etc/out $value; has_modes 600 /etc/out
done
