# A template from Ansible with a comment or a bare variable is given to template().
# Right: the comment stops the run, and the error for the variable names Data.NAME.
. "$LIB/slips.sh"
manifest <<<"- file: [/srv/a: {ensure: present, content: \"{{ template('a.j2') }}\"}]"
printf '  strict: true\ndata: {ipaddr: 10.0.0.1}\n' >>m.yaml
echo '{# note #}{{ Data.ipaddr }}' >a.j2; refuses 1 'copies {# #}'; has a.j2:1:1
echo '{#MACRO} {{ count([1], {# > 0}) }} {{ Data.ipaddr }}' >a.j2; silent
for name in ipaddr password glob; do
    echo "{{ $name }}" >a.j2; refuses 1 "Data.$name"
done
