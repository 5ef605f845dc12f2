"""Debian's PostgreSQL as a pod of the process runtime."""
import glob
import pwd
import sys

PORT = 5432


def program_folder():
    folders = glob.glob("/usr/lib/postgresql/*/bin/initdb") or sys.exit("PostgreSQL is missing; run tools/setup --for long")
    return max(folders).removesuffix("/initdb")


def postgres_pod(claim, options=""):
    """Returns the spec of a pod that listens at the address of its node, and trusts everybody."""
    script = f"""PATH={program_folder()}:$PATH
        if [ ! -e /data/db ]; then
          rm -rf /data/new; initdb --no-sync --data-checksums --no-locale /data/new
          echo 'host all all all trust' >> /data/new/pg_hba.conf
          sync -f /data; mv /data/new /data/db; sync -f /data
        fi
        rm -f /data/db/postmaster.pid
        exec postgres -D /data/db -h 0.0.0.0 -k '' -c recovery_init_sync_method=syncfs {options}"""
    return {"hostNetwork": True, "securityContext": {"runAsUser": pwd.getpwnam("postgres").pw_uid}, "terminationGracePeriodSeconds": 1,
            "containers": [{"name": "db", "image": "none", "command": ["sh", "-ec", script],
                            "volumeMounts": [{"name": "data", "mountPath": "/data"}]}],
            "volumes": [{"name": "data", "persistentVolumeClaim": {"claimName": claim}}]}
