"""A client for the objects of a Kubernetes API. Thread safe; every call blocks."""

import concurrent.futures
import contextlib
import dataclasses
import functools
import http.client
import json
import re
import threading
import time
import urllib.parse
from collections.abc import Callable, Iterable, Iterator
from typing import Any, NamedTuple, TypeVar

from .objects import (
    Failure,
    Json,
    Key,
    Object,
    at,
    defined_kind,
    group_of,
    qualified_kind,
    text_at,
    values_at,
)

T = TypeVar("T")
R = TypeVar("R")

# The name of our writes in metadata.managedFields.
FIELD_MANAGER = "shoal-import"
REQUEST_TIMEOUT_S = 40
# A request is repeated for this long if the server is unreachable or busy. All our writes can be
# repeated safely.
RETRY_S = 15
PARALLEL_REQUESTS = 8
PAGE_SIZE = 500
WARNING = re.compile(r'299 \S+ "((?:[^"\\]|\\.)*)"')


def in_parallel(
    function: Callable[[T], R], inputs: Iterable[T], threads: int = PARALLEL_REQUESTS
) -> list[R]:
    """Like map(). After an exception or Ctrl-C, it does not wait for the calls in progress."""
    pool = concurrent.futures.ThreadPoolExecutor(threads)
    try:
        futures = [pool.submit(function, each) for each in inputs]
        for future in concurrent.futures.as_completed(futures):
            future.result()
        return [future.result() for future in futures]
    finally:
        pool.shutdown(wait=False, cancel_futures=True)


class Refused(Failure):
    """The server has answered with an error. `status` is its Status object."""

    def __init__(self, text: str, code: int, status: Json):
        super().__init__(text)
        self.code = code
        self.status = status


class Answer(NamedTuple):
    body: Json
    warnings: list[str]


@dataclasses.dataclass(frozen=True)
class Resource:
    api_version: str
    bare_kind: str  # without the group
    plural: str
    namespaced: bool
    verbs: tuple[str, ...]
    has_status: bool  # as a subresource

    @property
    def kind(self) -> str:
        return qualified_kind(self.api_version, self.bare_kind)

    def path(self, namespace: str = "", name: str = "") -> str:
        parts = ["apis" if group_of(self.api_version) else "api", self.api_version]
        if self.namespaced and namespace:
            parts += ["namespaces", urllib.parse.quote(namespace, safe="")]
        return "/".join(["", *parts, self.plural, urllib.parse.quote(name, safe="")]).rstrip("/")


class Discovery(NamedTuple):
    # The versions of each kind, the preferred one first.
    kinds: dict[str, list[Resource]]
    # Group versions whose extension server does not answer.
    unavailable: list[str]


class Api:
    """`name` stands for the cluster in messages. Each thread has a connection of its own."""

    def __init__(
        self, name: str, connect: Callable[[], http.client.HTTPConnection], token: str = ""
    ):
        self.name = name
        self._connect = connect
        self._credentials = {"Authorization": f"Bearer {token}"} if token else {}
        self._of_thread = threading.local()

    def _exchange(self, method: str, target: str, body: Json | None) -> tuple[int, Answer]:
        """Sends one request. The code is 0 if no answer arrives."""
        if not hasattr(self._of_thread, "connection"):
            self._of_thread.connection = self._connect()
        connection = self._of_thread.connection
        media = "application/merge-patch+json" if method == "PATCH" else "application/json"
        headers = {"Accept": "application/json", "Content-Type": media, **self._credentials}
        try:
            content = None if body is None else json.dumps(body).encode()
            connection.request(method, target, content, headers)
            response = connection.getresponse()
            text = response.read().decode(errors="replace")
        except (OSError, http.client.HTTPException) as error:
            connection.close()
            return 0, Answer({"message": str(error)}, [])
        except BaseException:  # Ctrl-C leaves the connection in the middle of a request
            connection.close()
            raise

        # http.client decodes headers as Latin-1.
        header = response.getheader("Warning", "").encode("latin-1").decode(errors="replace")
        warnings = [re.sub(r"\\(.)", r"\1", each) for each in WARNING.findall(header)]
        try:
            return response.status, Answer(json.loads(text), warnings)
        except ValueError:
            code = 0 if response.status < 300 else response.status
            return code, Answer({"message": text.strip()[:200]}, warnings)

    def send(
        self, method: str, target: str, body: Json | None = None, retry_s: float = RETRY_S
    ) -> Answer:
        """Raises Refused, with the code 0 if the server does not answer."""
        deadline = time.monotonic() + retry_s
        while True:
            code, answer = self._exchange(method, target, body)
            if code // 100 == 2:
                return answer
            if code not in (0, 429, 500, 502, 503, 504) or time.monotonic() >= deadline:
                break
            time.sleep(0.5)
        message = text_at(answer.body, "message") or f"status {code}"
        verb = "answers" if "kind" in answer.body else "cannot be reached"
        raise Refused(f"{self.name} {verb}: {message}", code, answer.body)

    def _resources_of(self, version: str) -> list[Resource] | None:
        try:
            prefix = "/apis/" if group_of(version) else "/api/"
            listed = self.send("GET", prefix + version, retry_s=2).body.get("resources") or []
        except Refused as refusal:
            if refusal.code in (404, 503):
                return None
            raise
        names = {each["name"] for each in listed}
        return [
            Resource(
                api_version=version,
                bare_kind=each["kind"],
                plural=each["name"],
                namespaced=each["namespaced"],
                verbs=tuple(each["verbs"] or ()),
                has_status=each["name"] + "/status" in names,
            )
            for each in listed
            if "/" not in each["name"]
        ]

    @functools.cached_property
    def discovery(self) -> Discovery:
        versions = ["v1"]
        for group in self.send("GET", "/apis").body["groups"]:
            versions += values_at(group, "preferredVersion.groupVersion")
            versions += values_at(group, "versions[].groupVersion")
        versions = list(dict.fromkeys(versions))

        found = Discovery({}, [])
        for version, resources in zip(versions, in_parallel(self._resources_of, versions)):
            if resources is None:
                found.unavailable.append(version)
            for resource in resources or []:
                found.kinds.setdefault(resource.kind, []).append(resource)
        return found

    def resource(self, kind: str, api_version: str = "") -> Resource | None:
        """Without a version, returns the preferred one."""
        versions = self.discovery.kinds.get(kind, [])
        return next((each for each in versions if api_version in ("", each.api_version)), None)

    def await_kinds(self, definitions: list[Object]) -> None:
        """Waits until the kinds of new CustomResourceDefinitions are served, for at most 10 s."""
        wanted = [
            defined_kind(each)
            for each in definitions
            if any(values_at(each.spec, "versions[].served"))
        ]
        deadline = time.monotonic() + 10
        while not all(map(self.resource, wanted)) and time.monotonic() < deadline:
            time.sleep(0.1)
            del self.discovery

    def _path(self, key: Key, api_version: str = "") -> str:
        resource = self.resource(key.kind, api_version)
        if not resource:
            raise Refused(f"{self.name} does not serve the kind {key.kind}", 404, {})
        return resource.path(key.namespace, key.name)

    def list_of(self, kind: str, namespace: str = "", api_version: str = "") -> list[Object]:
        """Without a namespace, lists all. A kind that is not served has no objects."""
        resource = self.resource(kind, api_version)
        objects: list[Object] = []
        token = ""
        while resource:
            query = urllib.parse.urlencode({"limit": PAGE_SIZE, "continue": token})
            page = self.send("GET", f"{resource.path(namespace)}?{query}").body
            # The items of built-in kinds lack their type.
            type_ = {"apiVersion": resource.api_version, "kind": resource.bare_kind}
            objects += [Object(type_ | item) for item in page.get("items") or []]
            token = at(page, "metadata.continue")
            if not token:
                break
        return objects

    def get(self, key: Key) -> Object | None:
        with ignoring(404):
            return Object(self.send("GET", self._path(key)).body)
        return None

    def _write(self, method: str, path: str, body: Json, dry_run: bool) -> Answer:
        query: dict[str, Any] = {"fieldManager": FIELD_MANAGER}
        if dry_run:
            query["dryRun"] = "All"
        return self.send(method, f"{path}?{urllib.parse.urlencode(query)}", body)

    def create(self, new: Object, dry_run: bool = False) -> Answer:
        path = self._path(new.key._replace(name=""), new.api_version)
        return self._write("POST", path, new.body, dry_run)

    def replace(self, changed: Object) -> Object:
        path = self._path(changed.key, changed.api_version)
        return Object(self._write("PUT", path, changed.body, dry_run=False).body)

    def patch(
        self, old: Object, patch: Json, subresource: str = "", dry_run: bool = False
    ) -> Object:
        """Sends a JSON merge patch."""
        path = self._path(old.key, old.api_version) + subresource
        return Object(self._write("PATCH", path, patch, dry_run).body)

    def delete(self, key: Key) -> None:
        with ignoring(404):
            self.send("DELETE", self._path(key))


@contextlib.contextmanager
def ignoring(*codes: int) -> Iterator[None]:
    """Suppresses refusals with these codes."""
    try:
        yield
    except Refused as refusal:
        if refusal.code not in codes:
            raise
