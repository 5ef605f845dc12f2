@0xf2a85d3c61b9e470;

using Shoal = import "/shoal.capnp";

struct BackupSchedule $Shoal.resource(group = "example.com") {
  # Archives a folder at regular times. The archives stay when this object is deleted.
  spec @0 :Spec $Shoal.required;
  status @1 :Status;

  struct Spec {
    folder @0 :Text $Shoal.required $Shoal.pattern("^[a-z0-9][a-z0-9._-]*$") $Shoal.column("Folder");
    # The folder to archive, among those of this namespace.
    periodSeconds @1 :Int32 = 3600 $Shoal.min(1) $Shoal.column("Period");
    # A backup is due at each multiple of this period, counted from 1970 in UTC.
    keep @2 :Int32 = 24 $Shoal.min(1) $Shoal.max(1000);
    # The number of archives to keep.
  }

  struct Status {
    lastBackup @0 :Shoal.Time $Shoal.column("Last");
    # When the newest archive was due.
    conditions @1 :List(Shoal.Condition);
    # Ready is false while backups fail.
  }
}
