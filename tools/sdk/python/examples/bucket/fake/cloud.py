"""A fake of the provider, for `shoal controller test`."""

import http.server
import json
import os
import secrets
from typing import Any

BUCKETS: dict[str, Any] = {}


def answer(method: str, path: str, body: Any) -> tuple[int, object]:
    match method, path.split("/")[1:]:
        case "GET", ["buckets"]:
            return 200, list(BUCKETS.values())
        case "POST", ["buckets"]:
            key = secrets.token_hex(4)
            BUCKETS[key] = {"id": key, **body}
            return 201, BUCKETS[key]
        case "PATCH", ["buckets", key] if key in BUCKETS:
            BUCKETS[key].update(body)
            return 200, BUCKETS[key]
        case "DELETE", ["buckets", key] if key in BUCKETS:
            return 200, BUCKETS.pop(key)
        case "POST", ["reset"]:
            BUCKETS.clear()
            return 200, {}
    return 404, {}


class Request(http.server.BaseHTTPRequestHandler):
    def respond(self) -> None:
        body = self.rfile.read(int(self.headers.get("Content-Length", 0)))
        code, result = answer(self.command, self.path, json.loads(body or "{}"))
        self.send_response(code)
        self.end_headers()
        self.wfile.write(json.dumps(result).encode())

    do_GET = do_POST = do_PATCH = do_DELETE = respond


http.server.ThreadingHTTPServer(("127.0.0.1", int(os.environ["PORT"])), Request).serve_forever()
