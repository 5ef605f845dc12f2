"""S3 servers with one bucket. S3Server runs SeaweedFS, which checks the signature of every request.
TlsBucket is a small server in this process, with certificates and faults that a test chooses."""

import base64
import contextlib
import hashlib
import http.server
import json
import pathlib
import ssl
import subprocess
import threading
import urllib.parse

from harness.shoald_node import free_port
from harness.waiting import until

WEED = pathlib.Path(__file__).resolve().parents[2] / "tools/dev/seaweedfs"
BUCKET = "backups"
CREDENTIALS = {"AWS_ACCESS_KEY_ID": "test-key", "AWS_SECRET_ACCESS_KEY": "test/secret+key"}


class S3Server:
    def __init__(self, folder, host="127.0.0.1"):
        self.folder, self.host, self.process = pathlib.Path(folder, "s3"), host, None
        self.folder.mkdir()
        self.ports = {
            f"{part}.port{kind}": free_port()
            for part in ("master", "volume", "filer", "s3")
            for kind in ("", ".grpc")
        }
        self.endpoint = f"http://{host}:{self.ports['s3.port']}"
        key = {
            "accessKey": CREDENTIALS["AWS_ACCESS_KEY_ID"],
            "secretKey": CREDENTIALS["AWS_SECRET_ACCESS_KEY"],
        }
        (self.folder / "s3.json").write_text(
            json.dumps(
                {
                    "identities": [
                        {
                            "name": "test",
                            "credentials": [key],
                            "actions": ["Admin", "Read", "Write", "List"],
                        }
                    ]
                }
            )
        )
        subprocess.run([WEED, "version"], check=True, stdout=subprocess.DEVNULL)

    def start(self):
        with open(self.folder / "log", "ab") as log:
            self.process = subprocess.Popen(
                [
                    WEED,
                    "server",
                    "-s3",
                    f"-ip={self.host}",
                    f"-ip.bind={self.host}",
                    "-dir=.",
                    "-s3.config=s3.json",
                    "-master.volumeSizeLimitMB=64",
                    "-volume.max=100",
                    "-volume.minFreeSpace=0",
                    "-s3.port.iceberg=0",
                    *(f"-{name}={port}" for name, port in self.ports.items()),
                ],
                cwd=self.folder,
                stdout=log,
                stderr=log,
            )
        until(
            "the S3 server stores objects",
            lambda: (
                self.send("PUT", "") in ("200", "409") and self.send("PUT", "/probe", "x") == "200"
            ),
            timeout_s=180,
        )
        # The first object makes SeaweedFS create volumes. Soon after its start, that blocks further
        # writes for over 10 s.
        until(
            "the S3 server has created its volumes",
            lambda: self.send("PUT", "/probe", "x") == "200",
            timeout_s=180,
        )
        return self

    def send(self, method, path, body=""):
        """Sends a signed request about the bucket, and returns the status as text."""
        return subprocess.run(
            [
                "curl",
                "-s",
                "--noproxy",
                "*",
                "-m",
                "10",
                "-o",
                "/dev/null",
                "-w",
                "%{http_code}",
                "-X",
                method,
                "--data-binary",
                body,
                "--aws-sigv4",
                "aws:amz:us-east-1:s3",
                "-u",
                ":".join(CREDENTIALS.values()),
                "-H",
                "content-type: text/plain",
                "-H",
                "x-amz-content-sha256: UNSIGNED-PAYLOAD",
                f"{self.endpoint}/{BUCKET}{path}",
            ],
            capture_output=True,
            text=True,
            check=False,
        ).stdout

    def stop(self):
        if self.process:
            self.process.kill()
            self.process.wait()


class BucketRequests(http.server.BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"

    def answer(self, status, body=b""):
        self.send_response(status)
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(body)

    def key(self):
        return self.path.partition("?")[0].removeprefix(f"/{BUCKET}/")

    def do_PUT(self):
        body = self.rfile.read(int(self.headers["Content-Length"]))
        if base64.b64encode(hashlib.md5(body).digest()).decode() != self.headers["content-md5"]:
            return self.answer(400)
        if (
            "X-Amz-Signature" not in self.path
            and hashlib.sha256(body).hexdigest() != self.headers["x-amz-content-sha256"]
        ):
            return self.answer(400)
        self.server.before_upload(self.key())
        self.server.objects[self.key()] = body[: self.server.stored_bytes_max]
        return self.answer(200)

    def send_object(self):
        body = self.server.objects.get(self.key())
        if body is None or "Range" not in self.headers:
            return self.answer(404) if body is None else self.answer(200, body)
        first, last = self.headers["Range"].removeprefix("bytes=").split("-")
        return self.answer(206, body[int(first) : int(last or len(body)) + 1])

    def do_GET(self):
        query = urllib.parse.parse_qs(urllib.parse.urlsplit(self.path).query)
        if self.server.is_down:
            return self.answer(503)
        if "prefix" not in query:
            return self.send_object()
        items = "".join(
            f"<Contents><Key>{key}</Key><Size>{len(body)}</Size></Contents>"
            for key, body in dict(self.server.objects).items()
            if key.startswith(query["prefix"][0])
        )
        return self.answer(200, f"<ListBucketResult>{items}</ListBucketResult>".encode())

    def do_DELETE(self):
        self.server.objects.pop(self.key(), None)
        self.answer(204)

    def log_message(self, *_):
        pass


class TlsBucket(http.server.ThreadingHTTPServer):
    """Its certificate is signed by the private authority in the file `ca`."""

    def __init__(self, folder, host="127.0.0.1"):
        super().__init__((host, 0), BucketRequests)
        self.is_down = False
        self.before_upload = lambda key: None  # may block, which makes the bucket slow
        self.folder, self.objects, self.stored_bytes_max = pathlib.Path(folder), {}, None
        self.endpoint, self.ca = f"https://{host}:{self.server_port}", self.folder / "s3-ca.pem"
        self.openssl("ecparam -genkey -name prime256v1 -out s3.key")
        self.openssl("req -x509 -key s3.key -subj /CN=authority -days 2 -out s3-ca.pem")
        self.openssl("req -new -key s3.key -subj /CN=s3 -out s3.csr")
        self.present(f"IP:{host}")
        threading.Thread(target=self.serve_forever, args=(0.05,), daemon=True).start()

    def server_bind(self):
        """Unlike that of the base class, it does not look up the address in DNS."""
        self.socket.bind(self.server_address)
        self.server_port = self.socket.getsockname()[1]

    def openssl(self, words):
        subprocess.run(
            ["openssl", *words.split()], cwd=self.folder, check=True, capture_output=True
        )

    def present(self, name="IP:127.0.0.1", days=2):
        """Replaces the certificate. With days=0, it has expired."""
        (self.folder / "s3.ext").write_text(f"subjectAltName={name}")
        self.openssl(
            f"x509 -req -in s3.csr -CA s3-ca.pem -CAkey s3.key -extfile s3.ext -days {days} -out "
            "s3.pem"
        )
        tls = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
        tls.load_cert_chain(self.folder / "s3.pem", self.folder / "s3.key")
        self.tls = tls

    def finish_request(self, request, client_address):
        try:
            with self.tls.wrap_socket(request, server_side=True) as secured:
                super().finish_request(secured, client_address)
        except OSError:
            pass  # the client has refused the certificate

    @contextlib.contextmanager
    def stalled(self):
        """Uploads of restic's data wait until the block ends. Yields a function that says whether
        one is waiting."""
        waiting, ended = threading.Event(), threading.Event()

        def wait(key):
            if "/data/" in key:
                waiting.set()
                ended.wait()

        self.before_upload = wait
        try:
            yield waiting.is_set
        finally:
            ended.set()

    def stop(self):
        self.shutdown()
        self.server_close()
