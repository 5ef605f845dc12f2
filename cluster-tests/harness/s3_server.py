"""Runs SeaweedFS as a real S3 server with one bucket. It checks the signature of every request."""
import json
import pathlib
import subprocess

from harness.shoald_node import free_port
from harness.waiting import until

WEED = pathlib.Path(__file__).resolve().parents[2] / "tools/seaweedfs"
BUCKET = "backups"
CREDENTIALS = {"AWS_ACCESS_KEY_ID": "test-key", "AWS_SECRET_ACCESS_KEY": "test/secret+key"}


class S3Server:
    def __init__(self, folder, host="127.0.0.1"):
        self.folder, self.host, self.process = pathlib.Path(folder, "s3"), host, None
        self.folder.mkdir()
        self.ports = {f"{part}.port{kind}": free_port() for part in ("master", "volume", "filer", "s3") for kind in ("", ".grpc")}
        self.endpoint = f"http://{host}:{self.ports['s3.port']}"
        key = {"accessKey": CREDENTIALS["AWS_ACCESS_KEY_ID"], "secretKey": CREDENTIALS["AWS_SECRET_ACCESS_KEY"]}
        (self.folder / "s3.json").write_text(json.dumps(
            {"identities": [{"name": "test", "credentials": [key], "actions": ["Admin", "Read", "Write", "List"]}]}))
        subprocess.run([WEED, "version"], check=True, stdout=subprocess.DEVNULL)

    def start(self):
        with open(self.folder / "log", "ab") as log:
            self.process = subprocess.Popen(
                [WEED, "server", "-s3", f"-ip={self.host}", f"-ip.bind={self.host}", "-dir=.", "-s3.config=s3.json",
                 "-master.volumeSizeLimitMB=64", "-volume.max=100", "-volume.minFreeSpace=0", "-s3.port.iceberg=0",
                 *(f"-{name}={port}" for name, port in self.ports.items())], cwd=self.folder, stdout=log, stderr=log)
        until("the S3 server stores objects", lambda: self.send("PUT", "") in ("200", "409") and self.send("PUT", "/probe", "x") == "200",
              timeout_s=180)
        return self

    def send(self, method, path, body=""):
        """Sends a signed request about the bucket, and returns the status as text."""
        return subprocess.run(
            ["curl", "-s", "--noproxy", "*", "-m", "10", "-o", "/dev/null", "-w", "%{http_code}", "-X", method, "--data-binary", body,
             "--aws-sigv4", "aws:amz:us-east-1:s3", "-u", ":".join(CREDENTIALS.values()), "-H", "content-type: text/plain",
             "-H", "x-amz-content-sha256: UNSIGNED-PAYLOAD", f"{self.endpoint}/{BUCKET}{path}"], capture_output=True, text=True).stdout

    def stop(self):
        if self.process:
            self.process.kill()
            self.process.wait()
