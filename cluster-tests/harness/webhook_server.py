"""An HTTPS server on this host that implements webhooks for tests."""

import base64
import http.server
import json
import pathlib
import ssl
import subprocess
import threading


def make_certificate(folder):
    """Creates a key and a self-signed certificate for 127.0.0.1, and returns their files."""
    key, certificate = pathlib.Path(folder, "key.pem"), pathlib.Path(folder, "certificate.pem")
    subprocess.run(
        [
            "openssl",
            "req",
            "-x509",
            "-newkey",
            "ec",
            "-pkeyopt",
            "ec_paramgen_curve:prime256v1",
            "-nodes",
            "-days",
            "2",
            "-subj",
            "/CN=webhooks",
            "-addext",
            "subjectAltName=IP:127.0.0.1,DNS:hooks.default.svc",
            "-keyout",
            str(key),
            "-out",
            str(certificate),
        ],
        check=True,
        capture_output=True,
    )
    return key, certificate


class Webhooks:
    """Calls `answers[path](request)` for the request of each review, and returns its result as the
    response. The path /silent never gets an answer."""

    def __init__(self, folder):
        self.answers, self.seen = {}, []
        self.closing = threading.Event()
        key, certificate = make_certificate(folder)
        self.ca = base64.b64encode(certificate.read_bytes()).decode()
        owner = self

        class Handler(http.server.BaseHTTPRequestHandler):
            protocol_version = "HTTP/1.1"

            def log_message(self, *_):
                pass

            def do_POST(self):
                path = self.path.split("?")[0]
                review = json.loads(self.rfile.read(int(self.headers["Content-Length"])))
                owner.seen.append((path, review["request"]))
                if path == "/silent":
                    owner.closing.wait()
                    self.close_connection = True
                    return
                response = {
                    "uid": review["request"]["uid"],
                    **owner.answers[path](review["request"]),
                }
                body = json.dumps(
                    {
                        "apiVersion": review["apiVersion"],
                        "kind": review["kind"],
                        "response": response,
                    }
                ).encode()
                self.send_response(200)
                self.send_header("Content-Type", "application/json")
                self.send_header("Content-Length", str(len(body)))
                self.end_headers()
                self.wfile.write(body)

        self.server = http.server.ThreadingHTTPServer(("127.0.0.1", 0), Handler)
        self.server.daemon_threads = True
        tls = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
        tls.load_cert_chain(certificate, key)
        self.server.socket = tls.wrap_socket(
            self.server.socket, server_side=True, do_handshake_on_connect=False
        )
        threading.Thread(target=self.server.serve_forever, daemon=True).start()

    @property
    def port(self):
        return self.server.server_address[1]

    def client_config(self, path):
        return {"url": f"https://127.0.0.1:{self.port}{path}", "caBundle": self.ca}

    def close(self):
        self.closing.set()
        self.server.shutdown()
        self.server.server_close()


def patched(*operations):
    """The response of a mutating webhook that returns a JSON patch."""
    patch = base64.b64encode(json.dumps(operations).encode()).decode()
    return {"allowed": True, "patchType": "JSONPatch", "patch": patch}
