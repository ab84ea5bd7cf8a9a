# Data has the unquoted version 8.0, which a path prints. That would name the socket php8.sock.
# Right: the run stops, and names the place. With quotes, the digits stay.
. "$LIB/first-change.sh"
manifest <<<'- file: [/srv/socket: {content: "/run/php{{ Data.php }}.sock"}]'; echo 'data: {php: 8.0}' >>m.yaml
refuses 1 m.yaml:4; unwritten /srv/socket
sed -i 's/8\.0/"8.0"/' m.yaml; applies; has_text /srv/socket /run/php8.0.sock
