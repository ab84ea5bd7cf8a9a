# A manifest and its text are put into an existing folder: under the umask 027 into /opt/site, and under 077 into /tmp.
# Right: the text is not private, so it may replace a readable file.
mkdir /opt/site; chmod 1777 /tmp
for place in 027:/opt/site 077:/tmp; do
    (umask ${place%:*}; cd ${place#*:} || exit; echo hello >issue; manifest <<<'- file: [/srv/issue: {source: issue}]')
    echo old >/srv/issue; applies ${place#*:}/m.yaml; has_text /srv/issue hello; has_modes 644 /srv/issue
done
