# A manifest takes the path of a source from its data, so --host does not send that file.
# Right: a warning names the file, unless --fact, --facts or --hiera choose a file of the target.
# Tier: system
. "$LIB/ssh.sh"
target gate 2201; installed
mkdir files; touch files/motd
manifest <<<'- file: [/srv/motd: {ensure: present, source: "{{ Facts.src ?? Data.src }}"}]'
echo 'data: {src: files/motd}' >>m.yaml; echo 'data: {src: /etc/passwd}' >gate.yaml
refuses 4 'files/motd would not be sent' --host gate m.yaml
echo 'src: /etc/passwd' >facts.yaml
for flag in --facts=facts.yaml --fact=src=/etc/passwd --hiera=gate.yaml; do
    applies --host gate $flag m.yaml; exits 1 grep -q 'be sent' out.txt || fail "$flag: $(cat out.txt)"
done
