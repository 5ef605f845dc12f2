"""Creates files that are hard to copy, and describes folders so that copies can be compared."""

import hashlib
import os
import stat

MEGABYTE = 1_000_000
SPARSE_BYTES = 256 * MEGABYTE
ODD_NAMES = (
    "two words",
    "line\nbreak",
    "--delete",
    "*?[a]",
    "'\"$(exit)`\\",
    "grüße-日本",
    os.fsdecode(b"latin-1-\xfc"),
    ".hidden",
    "n" * 255,
)


def create_odd_files(folder):
    def create(name, mode=0o644, owner=(0, 0)):
        path = folder / name
        path.write_bytes(os.urandom(100))
        os.chown(path, *owner)
        path.chmod(mode)  # after chown, which clears the setuid bit
        return path

    folder.mkdir()
    for name in ODD_NAMES:
        create(name)
    create("foreign", 0o640, (1234, 5678))
    create("high-owner", 0o600, (1_000_680_000, 1_000_680_000))
    create("setuid", 0o4755, (33, 33))
    create("setgid", 0o2711, (0, 42))
    create("unreadable", 0o000, (999, 999))
    os.utime(create("old"), (0, 86400))
    (folder / "empty").touch()
    os.mkfifo(folder / "fifo")

    for name, mode in (("sticky", 0o1777), ("shared", 0o2770), ("read-only", 0o500)):
        (folder / name).mkdir()
        os.chown(folder / name, 70, 71)
        (folder / name).chmod(mode)
    os.link(create("linked"), folder / "read-only/linked-too")
    for name, target in (("relative", "foreign"), ("absolute", "/etc"), ("dangling", "../nothing")):
        (folder / name).symlink_to(target)
        os.lchown(folder / name, 12, 13)

    with open(folder / "sparse", "wb") as sparse:
        sparse.seek(SPARSE_BYTES // 2)
        sparse.write(b"between two holes")
        sparse.truncate(SPARSE_BYTES)


def describe(folder):
    """Returns a line for the folder and for everything in it, by relative path."""
    lines, first_names = {}, {}
    for path in [folder, *sorted(folder.rglob("*"))]:
        name, status = str(path.relative_to(folder)), path.lstat()
        line = f"{stat.filemode(status.st_mode)} {status.st_uid}:{status.st_gid}"
        if stat.S_ISLNK(status.st_mode):
            line += f" -> {os.readlink(path)}"
        elif stat.S_ISREG(status.st_mode):
            with open(path, "rb") as file:
                digest = hashlib.file_digest(file, "sha256").hexdigest()[:16]
            line += f" {status.st_size} bytes {digest} modified at {int(status.st_mtime)}"
            if (first := first_names.setdefault(status.st_ino, name)) != name:
                line += f", a hard link to {first}"
        lines[name] = line
    return lines


def used_bytes(path):
    """Returns the space that a file or a folder takes on the disk."""
    return sum(each.lstat().st_blocks * 512 for each in [path, *path.rglob("*")])
