# The data has the version 3.10 or the mode 0755 without quotes.
# Right: neither 3.1 nor 493 is written.
. "$LIB/printed-data.sh"
for value in 'python_version: 3.10' 'mode: 0755'; do
    prints "{{ Data.${value%:*} }}"; add_data "{$value}"
    prints_nothing changed-number
done
