#!/usr/bin/env python3
"""Manages the users of the Redis server at REDIS_URL. README.md explains the finalizer and the
fence."""

import base64
import hashlib
import os
from typing import Any

import shoal
from redis_user_schema import RedisUser
from shoal import kinds

FENCE_KEY = "shoal.redis-user.epoch"  # It has no colon, so no managed user can change it.
REPAIR_PERIOD_S = 30


class Fenced(Exception):
    """A newer replica has written to the server."""


class Account(shoal.Actor):
    """Makes the server match its config: the user's name, and its ACL rules or None for "no such
    user"."""

    def __init__(self) -> None:
        self.repair: shoal.Timer | None = None

    def configure(self) -> None:
        self.synchronize()
        self.repair = self.repair or self.every(REPAIR_PERIOD_S, self.synchronize)

    def synchronize(self) -> None:
        name, rules = self.config["name"], self.config["rules"]
        self.write(["ACL", "SETUSER", name, "reset", *rules] if rules else ["ACL", "DELUSER", name])
        self.report({"rules": rules})

    def write(self, command: list[str]) -> None:
        """Runs the command only if the server has seen no greater epoch. Redis checks this
        atomically."""
        import redis  # Only actors need this package, so `shoal controller test` works without it.

        def guarded(transaction: Any) -> None:
            newest = int(transaction.get(FENCE_KEY) or 0)
            if newest > self.epoch:
                raise Fenced(
                    f"the server has seen epoch {newest}, and this replica has epoch {self.epoch}"
                )
            transaction.multi()
            if newest < self.epoch:
                transaction.set(FENCE_KEY, self.epoch)
            transaction.execute_command(*command)

        with redis.Redis.from_url(os.environ["REDIS_URL"], socket_timeout=5) as server:
            # WATCH, MULTI and EXEC. If the key changes in between, nothing is written and guarded()
            # runs again.
            server.transaction(guarded, FENCE_KEY)


def rules_for(user: RedisUser, context: shoal.Context) -> list[str] | None:
    secret = context.get(kinds.Secret, user.spec.password_secret)
    if not (password := base64.b64decode(shoal.field(secret, "data.password", ""))):
        return None
    commands = [
        "+@connection",
        "+@read",
        *([] if user.spec.read_only else ["+@write"]),
        "-@dangerous",
    ]
    return [
        "on",
        "#" + hashlib.sha256(password).hexdigest(),
        f"~{user.metadata.namespace}:*",
        *commands,
    ]


def reconcile(user: RedisUser, context: shoal.Context) -> shoal.Desired:
    name = f"{user.metadata.namespace}.{user.metadata.name}"
    rules = None if context.terminating else rules_for(user, context)
    account = context.actor("account")
    # The report may still describe the previous config, so compare it with this one.
    done = account.report == {"rules": rules}

    if account.failure:
        ready = context.condition("Ready", False, "ServerError", account.failure)
    elif context.terminating:
        ready = context.condition("Ready", False, "Deleting")
    elif rules is None:
        ready = context.condition(
            "Ready",
            False,
            "NoPassword",
            f'The Secret {user.spec.password_secret} has no "password".',
        )
    elif done:
        ready = context.condition("Ready", True, "Synchronized")
    else:
        # Reports are not stored. Keep the status until the actor reports, also after a failover.
        ready = None

    return shoal.Desired(
        status=RedisUser.Status(username=name, conditions=[ready]) if ready else None,
        finalizer=not (context.terminating and done),
        actors=[shoal.DesiredActor("account", Account, {"name": name, "rules": rules})],
    )


if __name__ == "__main__":
    shoal.Controller(
        "redis-user", RedisUser, reconcile, reads=[kinds.Secret], actors=[Account]
    ).run()
