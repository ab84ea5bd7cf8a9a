# The content of a file is for another program, and has `lookup(` in single braces.
# Right: it is written as it is.
. "$LIB/printed-data.sh"
prints 'relay: %{lookup("mail_host")}'
applies; has_text /etc/out 'relay: %{lookup("mail_host")}'
# In data, it has probably come with a site from Puppet.
prints '{{ Data.relay }}'; add_data '{relay: "%{lookup('"'mail_host'"')}"}'
applies; grep -q unevaluated-text out.txt || fail "no warning: $(cat out.txt)"
