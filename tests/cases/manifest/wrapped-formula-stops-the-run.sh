# A long formula in the data goes on in a line that starts with a minus sign.
# Right: it is printed as one line.
. "$LIB/printed-data.sh"
prints '{{ Data.used }}'; printf 'data:\n  used: total - cached\n    - free\n' >>m.yaml
applies; has_text /etc/out 'total - cached - free'
