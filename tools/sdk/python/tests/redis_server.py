"""A real Redis server for one test."""

import pathlib
import subprocess
import tempfile
import time

import redis


class RedisServer:
    def __init__(self, test):
        self.folder = pathlib.Path(test.enterContext(tempfile.TemporaryDirectory()))
        self.path = str(self.folder / "redis")
        self.url = f"unix://{self.path}"
        process = subprocess.Popen(
            ["redis-server", "--port", "0", "--unixsocket", self.path, "--save", ""],
            cwd=self.folder,
            stdout=subprocess.DEVNULL,
        )
        test.addCleanup(process.wait)
        test.addCleanup(process.kill)
        self.admin = test.enterContext(redis.Redis.from_url(self.url, decode_responses=True))
        while not self.accepts(None, None):
            test.assertIsNone(process.poll(), "redis-server has ended")
            time.sleep(0.01)

    def log_in(self, user, password):
        return redis.Redis.from_url(self.url, username=user, password=password)

    def accepts(self, user, password):
        try:
            with self.log_in(user, password) as client:
                return client.ping()
        except redis.ConnectionError:
            return False
