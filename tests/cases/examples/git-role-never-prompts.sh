# The user runs examples/roles/git on a terminal, and the remote wants a password, or has an unknown host key.
# Right: the run fails without a question. With the account's own key or credentials it works.
. "$LIB/git-role.sh"
. "$LIB/ssh.sh"
need script python3 sshd ssh-keygen
# on_terminal TEXT: the run fails with this text, on a terminal at which nobody types.
on_terminal() {
    wants v1
    ends 4 script -qec 'ccm apply --format log m.yaml' /dev/null <>keyboard
    grep -q "$1" out.txt || fail "no '$1' in: $(cat out.txt)"
}
terminals; mkfifo keyboard

up update-server-info
python3 - <<'END' 2>/dev/null &
import base64, functools, http.server
class Handler(http.server.SimpleHTTPRequestHandler):
    def do_GET(self):
        if self.headers["Authorization"] == "Basic " + base64.b64encode(b"ann:tulip").decode():
            return super().do_GET()
        self.send_response(401)
        self.send_header("WWW-Authenticate", "Basic")
        self.end_headers()
http.server.HTTPServer(("127.0.0.1", 8099), functools.partial(Handler, directory="/srv/up")).serve_forever()
END
listens 8099
URL=http://127.0.0.1:8099/.git
on_terminal 'terminal prompts disabled'
put /home/ann/.netrc 'machine 127.0.0.1 login ann password tulip'
deploys v1 1

mkdir -p /run/sshd; usermod -p '*' ann
ssh-keygen -q -t ed25519 -N '' -f host
quietly "$(command -v sshd)" -f /dev/null -h "$PWD/host" -o ListenAddress=127.0.0.1:2222
listens 2222
URL=ssh://127.0.0.1:2222/srv/up APP=/srv/by-ssh
on_terminal 'Host key verification failed'
put /home/ann/.ssh/known_hosts "[127.0.0.1]:2222 $(cat host.pub)"
on_terminal 'Permission denied'
as_ann ssh-keygen -q -t ed25519 -N '' -f /home/ann/.ssh/id_ed25519
as_ann cp /home/ann/.ssh/{id_ed25519.pub,authorized_keys}
deploys v1 1
