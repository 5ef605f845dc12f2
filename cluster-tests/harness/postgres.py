"""Debian's PostgreSQL as a pod."""

import glob
import pwd
import sys

PORT = 5432


def program_folder():
    folders = glob.glob("/usr/lib/postgresql/*/bin/initdb") or sys.exit(
        "PostgreSQL is missing; run tools/setup --for long"
    )
    return max(folders).removesuffix("/initdb")


def postgres_pod(claim, options="", image=None):
    """Returns the spec of a pod that listens at the address of its node, and trusts everybody.

    `image` is the postgres of tools/images. Without it, the pod is for the process runtime."""
    script = f"""PATH={program_folder()}:$PATH
        if [ ! -e /data/db ]; then
          rm -rf /data/new; initdb --username postgres --no-sync --data-checksums \
              --no-locale /data/new
          echo 'host all all all trust' >> /data/new/pg_hba.conf
          sync -f /data; mv /data/new /data/db; sync -f /data
        fi
        rm -f /data/db/postmaster.pid
        exec postgres -D /data/db -h 0.0.0.0 -k '' -c recovery_init_sync_method=syncfs {options}"""
    user = pwd.getpwnam("nobody" if image else "postgres").pw_uid
    return {
        "hostNetwork": True,
        "securityContext": {"runAsUser": user},
        "terminationGracePeriodSeconds": 1,
        "containers": [
            {
                "name": "db",
                "image": image or "none",
                "command": ["sh", "-ec", script],
                "volumeMounts": [{"name": "data", "mountPath": "/data"}],
            }
        ],
        "volumes": [{"name": "data", "persistentVolumeClaim": {"claimName": claim}}],
    }
