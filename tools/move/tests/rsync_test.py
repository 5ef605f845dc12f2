"""The relay between two rsync processes, with a kubectl that runs its commands on this machine."""

import os
import pathlib
import sys
import tempfile
import threading
import unittest
import unittest.mock

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1]))
from shoal_move import rsync
from shoal_move.clusters import Cluster
from shoal_move.objects import Failure, Key

EXEC = 'while [ "$1" != -- ]; do shift; done; shift; exec "$@"'


class Copies(unittest.TestCase):
    def setUp(self):
        self.folder = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.old, self.new = self.folder / "old", self.folder / "new"
        self.old.mkdir()
        self.new.mkdir()
        self.enterContext(unittest.mock.patch.object(rsync, "FOLDER", f"{self.folder}/tools"))
        rsync.equip(self.place(self.new), 60)

    def place(self, folder, kubectl=EXEC):
        cluster = Cluster("test", ["sh", "-c", kubectl, "kubectl"], self.folder)
        return rsync.Place(cluster, Key("Pod", "shop", "copy"), str(folder))

    def transfer(self, *flags, source=EXEC, silence_s=60):
        return rsync.Transfer(self.place(self.old, source), self.place(self.new), flags, silence_s)

    def test_modes_links_and_holes_survive(self):
        (self.old / "a b\n").write_bytes(os.urandom(3 << 20))
        (self.old / "a b\n").chmod(0o4751)
        os.link(self.old / "a b\n", self.old / "hard")
        os.symlink("/nowhere", self.old / "soft")
        with open(self.old / "sparse", "wb") as file:
            file.truncate(64 << 20)
        (self.new / "stale").touch()

        transfer = self.transfer("--inplace")
        self.assertEqual(transfer.run().incomplete, "")
        self.assertLess(transfer.moved_bytes, 8 << 20)
        self.assertEqual(sorted(os.listdir(self.new)), sorted(os.listdir(self.old)))
        self.assertEqual((self.new / "hard").read_bytes(), (self.old / "hard").read_bytes())
        self.assertTrue((self.new / "hard").samefile(self.new / "a b\n"))
        self.assertEqual((self.new / "hard").stat().st_mode & 0o7777, 0o4751)
        self.assertEqual(os.readlink(self.new / "soft"), "/nowhere")
        self.assertEqual((self.new / "sparse").stat().st_blocks, 0)
        self.assertEqual(self.transfer("--checksum").run(), (0, ""))

    def test_only_checksums_find_a_change_that_keeps_size_and_time(self):
        for text, flags, changes in [("one", [], 1), ("two", [], 0), ("two", ["--checksum"], 1)]:
            (self.old / "file").write_text(text)
            for path in (self.old / "file", self.old, self.new):
                os.utime(path, (1, 1))
            self.assertEqual(self.transfer(*flags).run().changes, changes)
        self.assertEqual((self.new / "file").read_text(), "two")

    def test_a_source_that_fails_deletes_nothing(self):
        (self.new / "kept").touch()
        with self.assertRaisesRegex(Failure, "pods is forbidden"):
            self.transfer(source="echo pods is forbidden >&2; exit 1").run()
        self.assertTrue((self.new / "kept").exists())

    def test_a_source_that_hangs_is_given_up(self):
        with self.assertRaisesRegex(Failure, "no data has moved|timeout"):
            self.transfer(source="exec sleep 600", silence_s=1).run()

    def test_a_transfer_can_be_cancelled(self):
        transfer = self.transfer(source="exec sleep 600", silence_s=600)
        threading.Thread(target=transfer.cancel).start()
        self.assertRaises(Failure, transfer.run)


if __name__ == "__main__":
    unittest.main()
