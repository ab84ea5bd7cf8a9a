# The data has 0.60. It is compared, and multiplied in a built value, but not printed.
# Right: the results are written.
. "$LIB/printed-data.sh"
prints '{{ Data.limit > 0.5 ? "high" : "low" }} {{ Data.percent }}'; add_data '{limit: 0.60, percent: "{{ Data.limit * 100 }}"}'
applies; has_text /etc/out 'high 60'
