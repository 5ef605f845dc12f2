"""The fuzzers. Each runs the parsers whose names begin with its own (parser.hpp)."""

from dataclasses import dataclass


@dataclass(frozen=True)
class Fuzzer:
    about: str
    bytes_max: int  # of an input
    # the dictionary: fragments that the engine inserts, one byte for each character
    words: tuple = ()


def words(text):
    return tuple(text.split())


JSON = words(r'null true false {} [] [[ {"a": ," \u0000 \ud800 1e999 -0 9223372036854775808')
HTTP = (
    "\r\n",
    "\r\n\r\n",
    "HTTP/1.0",
    "Host: ",
    "Content-Length: ",
    "Transfer-Encoding: chunked\r\n",
    "Connection: ",
    "Upgrade: ",
    "Expect: 100-continue\r\n",
    "0\r\n\r\n",
    "ffffffffffffffff",
    *words("HEAD CONNECT OPTIONS close keep-alive gzip identity %00 %2f %0d%0a http://"),
)
CAPNP = (
    "\0" * 8,
    "\xff" * 8,
    "\1\0\0\0\0\0\0\0",
    "\xfc\xff\xff\xff",
    "\2\0\0\0",
    "\xff\xff\xff\xff\xff\xff\xff\x7f",
)
PATCH = words(
    '"$patch":"delete" "$patch":"replace" "$retainKeys": '
    "$setElementOrder/ $deleteFromPrimitiveList/ "
    '/- ~0 ~1 "copy" "move" "test" "from":'
)
CEL = words(
    "self oldSelf .? [? && || in .all(x, .exists_one(x, .map(x, has( dyn( type( optional. "
    "1u b' r' ''' "
    r"-9223372036854775808 1e308 \u00e9 %s %.9f"
)
SCHEMA = words(
    '"items":{} "default": "enum":[ "nullable":true "additionalProperties": "oneOf":[ "not": '
    '"format": '
    '"x-kubernetes-list-type":"set" "x-kubernetes-int-or-string":true '
    '"x-kubernetes-embedded-resource":true "x-kubernetes-preserve-unknown-fields":true'
)

FUZZERS = {
    "http1": Fuzzer(
        "HTTP/1.1 requests at the server, responses at the client, request targets", 4096, HTTP
    ),
    "http2": Fuzzer(
        "HTTP/2 at the server; gRPC at the server and at the client",
        4096,
        (
            *words(
                ":method :path :authority :protocol CONNECT HEAD content-length te grpc-status %"
            ),
            "\0\0\0\4\1\0\0\0\0",
            "\0\0\4\3\0\0\0\0\1\0\0\0\x08",
            "\0\0\0\0\1\0\0\0\1",
            "\x7f\xff\xff\xff",
        ),
    ),
    "websocket": Fuzzer(
        "WebSocket handshakes and frames; the client's side of kubectl exec",
        2048,
        (
            "\x82\x80\0\0\0\0",
            "\x89\x80\0\0\0\0",
            "\x88\x82\0\0\0\0",
            "\xfe",
            "\xff",
            "\xed\xa0\x80",
        ),
    ),
    "spdy": Fuzzer(
        "SPDY frames; the runtime's side of kubectl exec",
        2048,
        ("\x80\3\0\6\0\0\0\4", "\x80\3\0\7", "\0\0\0\5", "\0\xff\xff\xff"),
    ),
    "jwt": Fuzzer(
        "bearer tokens, their headers and claims, JSON Web Keys, OIDC configurations",
        4096,
        (*JSON, *words('. == "crit": "alg":"none" RS256 ES384 P-384 P-521')),
    ),
    "x509": Fuzzer(
        "PEM, certificates, signing requests, keys, the TLS ClientHello, ACME answers",
        4096,
        (
            "-----BEGIN ",
            "-----END ",
            "CERTIFICATE",
            "Proc-Type: 4,ENCRYPTED\n",
            "\x30\x80",
            "\x30\0",
        ),
    ),
    "peers": Fuzzer(
        "length prefixes, frames, hellos and messages of nodes; admin requests; "
        "joins and their tokens",
        2048,
        CAPNP,
    ),
    "session": Fuzzer(
        "the framing and the messages that the program of an external controller sends", 2048, CAPNP
    ),
    "storage": Fuzzer(
        "log entries and their effect on the store; snapshots; backup files", 8192, CAPNP
    ),
    "dns": Fuzzer(
        "DNS queries, answers of upstream servers, resolv.conf",
        1024,
        (
            "\xc0\x0c",
            "\x3f",
            "\1.",
            "\0\0\x29",
            "\0\x1c\0\1",
            "\7cluster\5local\0",
            "\3svc",
            "\3pod",
        ),
    ),
    "json": Fuzzer(
        "JSON and YAML, as trees and as objects",
        4096,
        (
            *JSON,
            "&a ",
            "*a",
            "<<: ",
            "!!binary ",
            "- - ",
            "? ",
            "|+2\n",
            ">-\n",
            "---\n",
            "%YAML 1.2\n",
        ),
    ),
    "protobuf": Fuzzer(
        "objects in Kubernetes' protobuf and in Cap'n Proto",
        4096,
        (*CAPNP, "k8s\0", "\x0a\0", "\xff\xff\xff\xff\x0f", "\x80" * 9 + "\1"),
    ),
    "patch": Fuzzer(
        "JSON, merge and strategic patches; managed fields",
        2048,
        (*JSON, *PATCH, *words('"f: "k:{ "v: "i: ".":{}')),
    ),
    "cel": Fuzzer(
        "CEL expressions, schemas of custom resources, JSONPath", 2048, (*JSON, *CEL, *SCHEMA)
    ),
    "values": Fuzzer(
        "quantities, times, selectors, cron schedules, continue tokens, base64, media types",
        256,
        words(
            "Ki Ei e- E+ 9223372036854775807 2147483647 0000 9999 Z -23:59 ns in notin != @daily */"
        ),
    ),
    "api": Fuzzer(
        "API requests for all kinds, with apply, admission, validation and printing",
        16384,
        (
            *JSON,
            *PATCH,
            *words(
                "/status /scale dryRun=All& force=true& fieldValidation=Strict& "
                "application/yaml application/vnd.kubernetes.protobuf"
            ),
            "\nDELETE ",
            "\nPUT ",
        ),
    ),
    "chaos": Fuzzer(
        "the game days of `shoal chaos run`",
        4096,
        (
            *JSON,
            "&a ",
            "*a",
            "\n- ",
            "\n  ",
            *words("repeat: steps: parallel: wait: count: all moment: 1h -1s"),
        ),
    ),
    "chaos-run": Fuzzer(
        "run.json of shoal chaos, with its verdicts and reports",
        16384,
        (
            *JSON,
            *words(
                '"atLeast": "exactly": "limit": "dryRun":true "deleted":true "initialEnd":true '
                '"refusal": "partial":true "withState" "BOOKMARK" "PowerOff" "running"'
            ),
        ),
    ),
    "node": Fuzzer(
        "container logs, CRI and shim messages, answers of webhooks and metrics servers, routes, "
        "HTML",
        2048,
        (*JSON, " stdout P ", " stderr F ", "NaN", "+Inf", "# TYPE ", " href=", "%2f", "%0a"),
    ),
}
