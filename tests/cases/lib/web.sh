# A web server for /srv. Its log is /run/requests.
# serve: /srv is served at $WEB.
WEB=http://127.0.0.1:8099
serve() {
    need python3
    python3 -m http.server -b 127.0.0.1 -d /srv 8099 2>>/run/requests >/dev/null & web=$!
    listens 8099
}
stop_serving() { kill $web; wait $web 2>/dev/null; }
