# A template with a secret replaces a file that everybody can read, and `post` may change its mode.
# Right: the secret is written only if the commands close the file, or would open a closed one.
# Tier: slow
need setfacl
mkdir templates /srv/app; echo '{{ .data.token }}' >templates/app.conf
echo 'data: {token: hunter2hunter2}' >secrets.yaml; chmod 600 secrets.yaml
site() {
    echo old >/srv/app/app.conf; chmod 644 /srv/app/app.conf
    cat >m.yaml <<EOF
ccm:
  secrets: [secrets.yaml]
  resources:
    - scaffold: [/srv/app: {source: templates, engine: go, post: ['*': '$1']}]
EOF
}
install -m 600 /dev/null /srv/closed; echo 'chmod go= "$1"' >/srv/close.sh
for command in chmod\ {+x,go-w,g-r,o=g} true 'sh -c "chown 1000 $0 && chmod +x $0" {}' 'sed -i s/a/b/' \
    'sh -c "sort $0 >$0.new && mv $0.new $0"' 'sh -c "sort $0 >$0.new && mv $0.new $0 && chmod +x $0"' \
    'sh -c "cp $0 $0.old && rm $0 && cat $0.old >$0"'; do
    site "$command"
    ends 4 ccm apply m.yaml; has_text /srv/app/app.conf old
    grep -q 'everybody can read' out.txt || fail "$command: $(cat out.txt)"
done
for pair in chmod\ {go-rwx=600,go-r+x=611,o-r=640,u=rw\,go==600,o=r=644,644=644,--reference\ /srv/closed=600} \
    'setfacl -m o::-=640' 'sh /srv/close.sh=600' 'sh -c "sed -i s/a/b/ $0 && chmod 755 $0"=755'; do
    site "${pair%=*}"; ends 0 ccm apply --noop m.yaml
    applies; has_text /srv/app/app.conf hunter2hunter2; has_modes "${pair##*=}" /srv/app/app.conf; stable
    grep -qi warn out.txt && fail "$pair: $(cat out.txt)"
done
# A script that is closed already stays executable.
site 'chmod go-rwx {}'; chmod 700 /srv/app/app.conf
applies; has_text /srv/app/app.conf hunter2hunter2; has_modes 700 /srv/app/app.conf
# The next run closes a file that somebody has opened.
rm /srv/app/app.conf; applies; has_modes 600 /srv/app/app.conf
chmod 644 /srv/app/app.conf; applies; has_modes 600 /srv/app/app.conf; stable
# So does a chmod in a script.
site 'sh -c "true && chmod go-rwx {}"'
applies; has_modes 600 /srv/app/app.conf
chmod 644 /srv/app/app.conf; applies; has_modes 600 /srv/app/app.conf; stable
# A later clause may open a file without a secret.
echo public >templates/app.conf
for change in a-rwx,u=rw,go=r go=,+r go=,go=u-w go=,=rw go-rwx,go+r-w; do
    site "chmod $change"; applies; has_modes 644 /srv/app/app.conf; stable
done
