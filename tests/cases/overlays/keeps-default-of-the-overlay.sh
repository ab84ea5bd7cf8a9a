# A resource for a path of the overlay is switched off by data. An installer is copied, run and removed.
# Right: the copy writes both paths.
. "$LIB/overlay-revisions.sh"
put overlay/etc/app.conf default; put overlay/srv/install.sh 'touch /srv/installed'
revision <<END; echo 'data: {special: false}' >>m.yaml; applies
- file: [/etc/app.conf: {content: special, control: {if: Data.special}}]
$copy
- exec: [sh /srv/install.sh: {creates: /srv/installed}]
- file: [/srv/install.sh: {ensure: absent, control: {if: "fileExists('/srv/install.sh')"}}]
END
has_text /etc/app.conf default; there /srv/installed; gone /srv/install.sh
