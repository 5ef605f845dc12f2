"""The check that `fuzz` makes of every answer. Schemathesis loads this module."""

import schemathesis

# kube-apiserver also answers with the status 500 to these requests.
ALSO_IN_KUBERNETES = (
    "strconv.ParseUint: parsing",
    "target.name: Required value",
    "target.kind: Unsupported value",
    "does not contain declared merge key",
)


@schemathesis.check
def no_unexpected_server_error(_context, response, _case):
    if response.status_code >= 500 and not any(
        text in response.text for text in ALSO_IN_KUBERNETES
    ):
        raise AssertionError(f"{response.status_code}: {response.text[:1000]}")
