"""Makes tests that need root fail with a clear message. They are never skipped."""

import os


def needs_root(reason):
    """Decorates a test method or a class of tests."""

    def fail(*_):
        raise AssertionError(f"Run this test as root: it {reason}.")

    def decorate(test):
        if os.geteuid() == 0:
            return test
        if not isinstance(test, type):
            return fail
        test.setUpClass = fail
        return test

    return decorate
