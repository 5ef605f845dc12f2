"""Lets the scripts of this folder import the package cluster-tests/harness."""

import pathlib

__path__ = [str(pathlib.Path(__file__).resolve().parents[2] / "harness")]
