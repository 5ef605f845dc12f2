"""A controller that does what the name of each object, or the config of each actor, says."""

import asyncio
import os
import sys
import threading
import time

import shoal
from shoal import kinds

shoal._actor.STARVATION_S = float(os.environ.get("STARVATION_S", 60))


def wait_for_file(path):
    while not os.path.exists(path):
        time.sleep(0.005)


class Puppet(shoal.Actor):
    def configure(self):
        self.ticks = 0
        if "block" in self.config:
            self.report("blocked")
            wait_for_file(self.config["block"])
        if "fail" in self.config:
            raise RuntimeError("planted")
        if "send" in self.config:
            self.send(self.config["send"], {"from": self.path})
        if "timers" in self.config:
            self.after(0, lambda: self.report("cancelled")).cancel()
            self.timer = self.every(0.001, self.tick)
        self.report({"epoch": self.epoch, "config": self.config})

    def tick(self):
        self.ticks += 1
        self.report(self.ticks)
        if self.ticks == 3:
            self.timer.cancel()
            self.after(0.01, lambda: self.report("done"))

    def receive(self, sender, message):
        self.report([sender, message])

    def stop(self):
        self.report("stopped")


class Waiter(shoal.Actor):
    concurrency = 3
    working = 0

    async def configure(self):
        Waiter.working += 1
        self.report(Waiter.working)
        await asyncio.sleep(self.config)
        Waiter.working -= 1

    async def receive(self, sender, message):
        self.after(0, self.fail)

    async def fail(self):
        sys.exit("planted")

    async def stop(self):
        await asyncio.sleep(0)
        self.report("stopped")


class Sleeper(shoal.Actor):
    concurrency = 1

    def configure(self):
        self.report("asleep")
        while not self.stopping.wait(3600):
            self.report(self.now())


def read(context):
    found = (
        context.get(kinds.Secret, "one"),
        context.list(kinds.Pod, namespace="", labels={"a": "b", "c": "d"}),
    )
    return shoal.Desired(status={"found": found})


def swallow(context):
    try:
        context.get(kinds.Secret, "one")
    except Exception:
        pass
    return shoal.Desired()


def plan(context):
    result = shoal.Plan(actors=[shoal.DesiredActor("a", Puppet, {"x": 1})])
    result.unit("move").create(kinds.Secret("new")).delete(context.object)
    result.unit("empty")
    context.event("Moved", "to a Secret", warning=True)
    for delay_s in (60, 1.5, 30):
        context.requeue_after(delay_s)
    return result


def inputs(context):
    return shoal.Desired(
        finalizer=context.terminating,
        status={
            "now": context.now,
            "random": context.random.random(),
            "refusals": context.refusals,
            "report": context.actor("a").report,
            "absent": context.actor("b").report,
            "conditions": [
                context.condition("Same", True, "R"),
                context.condition("Changed", False, "R"),
            ],
        },
    )


BEHAVIOURS = {
    "read": read,
    "swallow": swallow,
    "plan": plan,
    "inputs": inputs,
    "fine": lambda context: shoal.Desired(),
    "raise": lambda context: 1 / 0,
    "exit": lambda context: sys.exit("bye \ud800"),
    "none": lambda context: None,
    "set": lambda context: shoal.Desired(status={"a": {1}}),
    "undeclared": lambda context: shoal.Desired(actors=[shoal.DesiredActor("a", shoal.Actor)]),
    "huge": lambda context: shoal.Desired(status={"a": "x" * 5_000_000}),
    "echo": lambda context: shoal.Desired([context.object]),
    "hang": lambda context: threading.Event().wait(),
}

shoal.Controller(
    "puppet",
    kinds.ConfigMap,
    lambda source, context: BEHAVIOURS[source["metadata"]["name"]](context),
    reads=[kinds.Secret],
    actors=[Puppet, Waiter, Sleeper],
).run()
