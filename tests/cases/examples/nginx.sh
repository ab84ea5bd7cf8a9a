# examples/nginx is applied, and then a site takes the place of another one in its list.
# Right: nginx serves each site under its names, forgets the old one, and is reloaded, not restarted. A wrong entry does not stop its next start.
need nginx curl busybox
install /dev/null /etc/init.d/rcS; mkfifo /run/initctl
cp -r /checkout/examples/nginx site
mkdir app; echo "from the app" >app/index.html
busybox httpd -p 127.0.0.1:3000 -h app
page() { curl -sf --noproxy '*' -H "Host: $1" http://127.0.0.1/; }
shows() { page "$1" | grep -q "$2"; }
gone() { ! page "$1" >/dev/null; }
applies site/manifest.yaml
within 5 shows www.example.org '<h1>www.example.org' || fail "the site is not served"
shows example.org '<h1>www.example.org' && shows app.example.org "from the app" || fail "the alias or the proxy is missing"
gone other.example.org || fail "Debian's default site stays"
stable site/manifest.yaml
master=$(cat /run/nginx.pid)
sed -i 's/name: www.example.org/name: new.example.org/' site/manifest.yaml
applies site/manifest.yaml
within 5 shows new.example.org '<h1>new.example.org' && within 5 gone www.example.org || fail "nginx has the old list"
[ "$(cat /run/nginx.pid)" = "$master" ] || fail "nginx was restarted"
stable site/manifest.yaml

sed -i 's,proxy: http://,proxy: ,' site/manifest.yaml
ends 4 sh -c "$(sed -n 's,^# *\(ccm apply .*\)examples/nginx,\1site,p' site/manifest.yaml)"
ends 0 nginx -t; shows app.example.org "from the app" || fail "a wrong entry has taken the site down"
