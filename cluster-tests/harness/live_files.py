"""Reads folders in which a running node creates and deletes files at any time."""

import contextlib
import os
import pathlib


def read_each(folder, read):
    """Returns {path: read(path)} for all files below a folder, except those that are deleted
    meanwhile."""
    found = {}
    for parent, _, names in os.walk(folder):
        for path in (pathlib.Path(parent, name) for name in names):
            with contextlib.suppress(FileNotFoundError):
                found[path] = read(path)
    return found


def files_with(folder, text):
    """Returns the regular files below a folder that contain the text."""
    matches = read_each(folder, lambda path: path.is_file() and text.encode() in path.read_bytes())
    return [str(path) for path, match in matches.items() if match]
