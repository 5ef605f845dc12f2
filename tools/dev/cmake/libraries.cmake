# The libraries into which the modules are compiled: a name, and the folders whose modules it contains. The longest
# folder that matches a module wins. The sources of a library are compiled in batches, and its tests are one program,
# NAME_tests. A program that uses one module has to build the whole library, so code that only tests or a single
# program need has a library of its own. `tools/tidy` reads this table, too. A library may have several rows.
set(SHOAL_LIBRARIES
    # The schema compiler needs these two before any header has been generated.
    "base           schema/base schema/model/descriptor schema/model/api"
    "compiler       schema/compiler"
    # With base, these are the C++ SDK.
    "model          schema/model schema/cel schema/codec/mail schema/custom schema/codec/oci schema/codec/pkix"
    "kinds          schema/kinds"
    "sdk            actors/controllers/external actors/controllers/sdk"
    # shoald.
    "codec          schema schema/kinds/custom"
    "storage        storage"
    "rocksdb        storage/engine/rocks"
    "runtime        actors/runtime"
    "net            actors/net"
    "writes         actors/api/access actors/api/writes"
    "apiserver      actors/api"
    "controllers    actors/controllers"
    "scheduler      actors/scheduler"
    "cluster        actors"
    "agent          node/agent"
    "containers     node/runtime"
    "network        node/network node/network/dns/records node/network/dns/sync node/operations/doctor"
    "node           node node/agent/kubelet node/api/inspection node/api/sessions node/daemon/hosting/streams"
    "node           node/guard/fencing node/runtime/images"
    "message_json   node/base/message_json"
    "volume_rules   node/operations/backup/protocol node/operations/backup/state_rules node/operations/backup/volume_rules"
    "volume_backups node/operations/backup/volumes"
    "ceph           node/replicated"
    "ceph_messages  node/replicated/messages"
    "daemon         node/api node/daemon node/options"
    # The smaller programs of a node link only these parts of it.
    "dns            node/network/dns"
    "dns_server     node/network/dns/server"
    "guard          node/base/spawn node/guard node/network/child"
    "s3             actors/cluster/backup/s3"
    "restic         node/operations/backup/restic"
    # shoal, and the programs that it starts.
    "cli            tools"
    "chaos          actors/chaos/checkers tools/chaos tools/cli/chaos tools/sdk/scenario"
    "ui             tools/cli/ui"
    "installer      tools/cli/install"
    "controller     tools/cli/controller tools/sdk/project"
    "tester         tools/sdk/tester"
    "operators      tools/cli/operators tools/sdk/operators"
    # The tools of the SDKs.
    "generator      tools/sdk/cpp/generator"
    "sdk_runtime    tools/sdk/cpp/runtime"
    "envtest        tools/sdk/envtest"
    # Only tests and benchmarks use these.
    "golden         schema/base/golden"
    "raft_testing   storage/raft/testing"
    "actors_testing actors/controllers/testing actors/net/http/testing actors/scheduler/testing"
    "node_testing   node/daemon/testing"
    "sim            cluster-tests/sim"
    "fuzz           cluster-tests/fuzz"
    "bench          cluster-tests/bench")
