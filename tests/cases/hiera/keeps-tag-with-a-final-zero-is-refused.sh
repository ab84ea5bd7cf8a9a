# The data has the tag 1.30 without quotes. Its key does not say "version".
# Right: the tag 1.3 is not written.
. "$LIB/printed-data.sh"
prints 'image: nginx:{{ Data.tag }}'; add_data '{tag: 1.30}'
prints_nothing changed-number
