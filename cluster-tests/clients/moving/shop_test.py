"""A Helm release with PostgreSQL and 1 GB of data moves from Kubernetes to shoal under load."""

import base64
import itertools
import json
import os
import pathlib

import files
from customers import HOST, Customer, Site, content_of_upload
from harness.kubernetes import run
from harness.kubernetes_config import CONTEXT, NODE, NODE_ADDRESS
from harness.programs import ROOT
from harness.waiting import PATIENCE_S, until
from story import Story

CHART = pathlib.Path(__file__).resolve().with_name("shop")
WAIT = ("--wait", f"--timeout={PATIENCE_S}s")
STOCK_ROWS = 400_000  # of about 1 KB
PICTURES, PICTURE_BYTES = 2000, 250_000
DATA_BYTES_MIN, DOWNTIME_S_MAX = 1000 * files.MEGABYTE, 60
WRITES_AT_EACH_SITE = 10


class Shop(Story):
    def test_it_moves_under_load_and_loses_nothing(self):
        self.install()
        data_bytes = self.fill()
        before = self.old.uids("shop")
        with self.subTest("the check"):
            self.expect_report()

        command, orders, uploads = self.move_under_load()
        downtime_s = max(orders.longest_gap_s(), uploads.longest_gap_s())
        print(
            f"\n{command.timeline}"
            f"moved {data_bytes // files.MEGABYTE} MB with {len(orders.receipts)} orders"
            f" and {len(uploads.receipts)} uploads; the clients waited {downtime_s:.1f} s",
            flush=True,
        )

        with self.subTest("the downtime"):
            self.assertLess(downtime_s, DOWNTIME_S_MAX)
        with self.subTest("the orders"):
            self.expect_orders(orders)
        with self.subTest("the uploads"):
            self.expect_uploads(uploads)
        with self.subTest("the result"):
            self.expect_result(json.loads(command.output))
        with self.subTest("the source"):
            self.expect_intact_source(before)
        with self.subTest("an upgrade"):
            self.expect_upgrade_to_work()
        with self.subTest("the CronJob"):
            self.expect_cron_job_only_at_target()

    def sql(self, cluster, statement):
        psql = ["psql", "--host=/tmp", "--no-align", "--tuples-only", "--command", statement]
        return cluster.kubectl("exec", "--namespace=shop", "db-0", "--", *psql).split()

    def install(self):
        self.old.add_images("postgres")
        run(ROOT / "tools/images", "--folder", self.new.folder / "images", "build", "postgres")
        self.old.add_storage_class("longhorn", "driver.longhorn.io", volumes=1)
        self.create_namespace("shop")
        self.old.helm("shop", "install", "shop", CHART, "--set=uploadsClass=longhorn", *WAIT)
        password = self.old.get("shop", "secret/db")["data"]["password"]
        self.secrets.append(base64.b64decode(password).decode())

        # Traefik does not run. So the test writes the status, and clients use the Service.
        self.old.api.call(
            "PATCH",
            "/apis/networking.k8s.io/v1/namespaces/shop/ingresses/web/status",
            {"status": {"loadBalancer": {"ingress": [{"ip": NODE_ADDRESS}]}}},
            "application/merge-patch+json",
        )
        service = self.old.get("shop", "service/web")
        self.old_site = Site(self.old.network, service["spec"]["clusterIP"])
        self.new_site = Site(self.new.network("switch"), self.new.nodes["n1"]["address"])

    def fill(self):
        """Returns the space that the data takes."""
        self.sql(
            self.old,
            "INSERT INTO stock SELECT id, 0, repeat(md5(id::text), 30) "
            f"FROM generate_series(1, {STOCK_ROWS}) id; CHECKPOINT",
        )
        uploads = self.old.files_of("shop", "uploads")
        files.create_odd_files(uploads / "odd")
        for number in range(PICTURES):
            picture = uploads / f"pictures/{number % 50}/{number}.jpg"
            picture.parent.mkdir(parents=True, exist_ok=True)
            picture.write_bytes(os.urandom(PICTURE_BYTES))
        used = files.used_bytes(uploads) + files.used_bytes(self.old.files_of("shop", "data-db-0"))
        self.assertGreater(used, DATA_BYTES_MIN)
        return used

    def expect_report(self):
        """The check names both classes that shoal lacks, and finds no obstacle."""
        command = self.start("check", "--from", CONTEXT, "-n", "shop", "-o", "json").finish(0, 1)
        applications = json.loads(command.output)["applications"]
        findings = [finding for each in applications for finding in each["findings"]]
        self.assertEqual({each["namespace"] for each in applications}, {"shop"}, command)
        self.assertEqual([each for each in findings if each["level"] == "needs"], [], command)
        for name, word in (
            ("Ingress/web", "traefik"),
            ("PersistentVolumeClaim/uploads", "longhorn"),
        ):
            messages = [each["message"] for each in findings if each["object"] == name]
            self.assertIn(word, " ".join(messages), command)

    def move_under_load(self):
        sites = (self.old_site, self.new_site)
        with Customer("order", sites) as orders, Customer("upload", sites) as uploads:

            def wait_for_writes(site):
                until(
                    f"{site} accepts orders and uploads",
                    lambda: [len(each.served_by(site)) for each in (orders, uploads)],
                    lambda counts: min(counts) >= WRITES_AT_EACH_SITE,
                )

            wait_for_writes(self.old_site)
            command = self.start_import("--yes", "-o", "json", source=CONTEXT).finish(0)
            wait_for_writes(self.new_site)
        for customer in (orders, uploads):
            turns = itertools.groupby(receipt.site for receipt in customer.receipts)
            self.assertEqual(tuple(site for site, _ in turns), sites, "both copies took writes")
        return command, orders, uploads

    def expect_orders(self, orders):
        saved = set(map(int, self.sql(self.new, "SELECT id FROM orders")))
        self.assertEqual([each for each in orders.receipts if each.number not in saved], [])
        # This reads each page of the large table, and PostgreSQL verifies its checksum.
        totals = self.sql(self.new, "SELECT count(description), sum(sold) FROM stock")
        self.assertEqual(totals, [f"{STOCK_ROWS}|{len(saved)}"])

    def expect_uploads(self, uploads):
        lost = [
            each
            for each in uploads.receipts
            if self.new_site.ask(f"/uploads/{each.number}") != content_of_upload(each.number)
        ]
        self.assertEqual(lost, [])
        old, new = (cluster.files_of("shop", "uploads") for cluster in (self.old, self.new))
        original, copy = files.describe(old), files.describe(new)
        self.assertEqual(
            {name: line for name, line in original.items() if copy.get(name) != line},
            {},
            "the copies of these files differ",
        )
        self.assertEqual([name for name in copy.keys() - original.keys() if not name.isdigit()], [])
        self.assertLess(files.used_bytes(new / "odd/sparse"), files.SPARSE_BYTES / 100)

    def expect_result(self, result):
        [record] = result["dnsRecords"]
        self.assertEqual((record["host"], record["from"]), (HOST, [NODE_ADDRESS]))
        self.assertTrue(record["to"])
        for address in record["to"]:
            self.assertIn(address, [node["address"] for node in self.new.nodes.values()])
            site = Site(self.new_site.network, address)
            until(f"{site} serves the Ingress", lambda: site.ask("/cgi-bin/greeting"))
        self.assertTrue(0 < result["downtimeSeconds"] < DOWNTIME_S_MAX, result["downtimeSeconds"])
        self.assertIn("--undo", result["undo"])

    def expect_intact_source(self, before):
        self.assertEqual(before.items() - self.old.uids("shop").items(), set())
        database = self.old.files_of("shop", "data-db-0")
        self.assertGreater(files.used_bytes(database), STOCK_ROWS * 1000)
        self.assertEqual(len(list(self.old.files_of("shop", "uploads").rglob("*.jpg"))), PICTURES)
        until(
            "no pod runs at the source",
            lambda: [pod["status"]["phase"] for pod in self.old.pods("shop")],
            lambda phases: set(phases) <= {"Succeeded", "Failed"},
        )

    def expect_upgrade_to_work(self):
        revisions = "SELECT revision FROM migrations ORDER BY 1"
        self.assertEqual(self.sql(self.new, revisions), ["1"], "the hook has run again")
        changes = "--set=replicas=2,greeting=Moved"
        self.new.helm("shop", "upgrade", "shop", CHART, "--reuse-values", changes, *WAIT)
        self.assertEqual(self.sql(self.new, revisions), ["1", "2"])
        self.assertEqual(self.new.get("shop", "deployment/web")["spec"]["replicas"], 2)
        until("the new greeting", lambda: self.new_site.ask("/cgi-bin/greeting") == b"Moved")

    def expect_cron_job_only_at_target(self):
        until(
            "the CronJob has run at the target",
            lambda: self.sql(self.new, f"SELECT node FROM reports WHERE node <> '{NODE}'"),
            every_s=1,
        )
        self.assertTrue(self.old.get("shop", "cronjob/report")["spec"]["suspend"])
