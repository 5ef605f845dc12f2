@0xc94e2b71a8d3f605;

using Shoal = import "/shoal.capnp";

struct RedisUser $Shoal.resource(group = "example.com") {
  # A user of the Redis server. It may use only the keys that begin with its namespace and a colon.
  spec @0 :Spec $Shoal.required;
  status @1 :Status;

  struct Spec {
    passwordSecret @0 :Text $Shoal.required $Shoal.min(1) $Shoal.max(253);
    # The Secret whose key "password" holds the password. Without it, the user is removed.
    readOnly @1 :Bool = false $Shoal.column("Read-Only");
    # Whether the user may only read.
  }

  struct Status {
    username @0 :Text $Shoal.column("Username");
    # The name with which the user logs in.
    conditions @1 :List(Shoal.Condition);
    # Ready is true when the server has the user as specified.
  }
}
