# A bundle has a script that reads the .env beside it, and a child that is only applied if it exists.
# Right: the bundle is made, and the script finds its file.
mkdir site; echo PORT=8080 >site/.env
echo '. ./.env && echo $PORT >/srv/port' >site/setup.sh
manifest site/manifest.yaml <<'END'
- exec: [sh setup.sh: {creates: /srv/port}]
- apply: [local.yaml: {control: {if: "fileExists('local.yaml')"}}]
END
quietly ccm bundle keygen -s sign.key -p sign.pub; ends 0 ccm bundle create site -o site.ccm --key sign.key
rm -r site
applies site.ccm --key sign.pub
has_text /srv/port 8080
