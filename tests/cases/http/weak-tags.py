"""Serves ./www on port 8080, with weak entity tags and no dates. Prints each If-Range.

If the file `cut` exists, it is removed, and that answer breaks off in the middle.
"""

import hashlib
import http.server
from pathlib import Path

CUT = Path("cut")


class Handler(http.server.BaseHTTPRequestHandler):
    def do_GET(self):
        if "If-Range" in self.headers:
            print(self.headers["If-Range"], flush=True)
        body = Path("www" + self.path).read_bytes()
        tag = f'"{hashlib.sha256(body).hexdigest()}"'
        is_current = tag in self.headers.get("If-None-Match", "")
        self.send_response(304 if is_current else 200)
        self.send_header("ETag", "W/" + tag)
        if is_current:
            self.end_headers()
            return
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        if CUT.exists():
            CUT.unlink()
            body = body[: len(body) // 2]
        self.wfile.write(body)


http.server.ThreadingHTTPServer(("127.0.0.1", 8080), Handler).serve_forever()
