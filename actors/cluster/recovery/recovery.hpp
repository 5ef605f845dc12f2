#pragma once
// Recovers a cluster that has permanently lost most of its voters. The disk of one surviving node
// becomes the start of a new cluster. There are several steps, so that an operator can decide:
// inspect() reports what a disk contains, plan_recovery() finds the best disk and says what is
// lost, and recover() carries it out.
//
// recover() keeps all entries in the log of the surviving node, even if it is unknown whether a
// quorum had them. It ends the old Raft group: the state continues in a new cluster epoch, and the
// surviving node is the only voter, with a new member id. The records of all other members are
// deleted. These nodes are refused until they join again, and log entries of the old epoch are
// refused, too.
//
// The node must be stopped. Errors: unavailable if it is running, not_found if the directory does
// not belong to a node, bad_request if its disk is damaged, too_many_requests if the disk has too
// little free space. All functions block on the disk. Not thread safe.

#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "actors/cluster/identity/identity.hpp"
#include "actors/cluster/recovery/new_epoch.hpp"
#include "actors/cluster/rules/member.hpp"
#include "actors/net/link/client_link.hpp"
#include "actors/net/tls/key.hpp"
#include "schema/base/result.hpp"
#include "schema/base/time.hpp"
#include "storage/archive/archive.hpp"
#include "storage/raft/types.hpp"

namespace shoal::cluster {

// The content of a stopped node's disk.
struct Survivor {
  std::string data_dir;
  std::string cluster;
  NodeName node;  // empty if its own record is missing in the state
  MemberId member;
  Term term;
  MemberId vote;
  LogIndex flushed;    // index of the state on the disk
  LogIndex committed;  // at least this index is known to be committed
  LogIndex last;
  Term last_term;
  std::optional<WallTime> last_written;  // the leader's timestamp of the last entry that has one
  ClusterEpoch epoch;
  raft::Membership group;  // according to the state on the disk
  Members members;
};
[[nodiscard]] Result<Survivor> inspect(const std::string& data_dir);

struct RecoveryPlan {
  size_t chosen = 0;            // index of the chosen survivor, which has the newest log
  std::vector<NodeName> ended;  // members that must join again
  // No acknowledged write is lost, because the inspected disks include at least one member of every
  // possible quorum.
  bool nothing_lost = false;
  std::string text;  // the plan as text
};
// Returns conflict if the disks belong to different clusters or cluster epochs, and invalid if
// there is no disk or if one is given twice.
[[nodiscard]] Result<RecoveryPlan> plan_recovery(const std::vector<Survivor>& survivors);

// `member` must consist of 64 random bits. The call can be repeated if it was interrupted, because
// the old log and state are kept until the new ones are complete. If it is interrupted while they
// are exchanged, the old ones are in before-recovery-*, and the node refuses to start.
[[nodiscard]] Result<Recovered> recover(const std::string& data_dir, MemberId member, WallTime now);

// The file of a backup, and the key for which the cluster's keys are sealed (backup_keys.hpp).
struct BackupTarget {
  std::string file;
  tls::PublicKey recovery_key;
};

// Saves the state of a stopped node, including all entries in its log that are known to be
// committed.
[[nodiscard]] Result<archive::Summary> save_snapshot(const std::string& data_dir, WallTime now,
                                                     const BackupTarget& target);

struct LiveSnapshot {
  archive::Summary summary;
  Secrets secrets;  // the keys in the file; those in the node's identity/ can be older
};

enum class Freshness : uint8_t {
  current,  // the error is `unavailable` if the node may lack an acknowledged write
  any,
};

// Saves the state of a running node, with all acknowledged writes if the node can catch up.
// `has_room` is asked before each write. Its error ends the call, and no file remains.
[[nodiscard]] Result<LiveSnapshot> save_live_snapshot(
    link::ClientLink& link, WallTime now, const BackupTarget& target, Freshness freshness,
    const std::function<Status(uint64_t bytes)>& has_room = nullptr);

struct RestoreRequest {
  std::string file;
  // Missing, empty, or the directory of a node of this cluster without log/ and state/.
  std::string data_dir;
  // Not needed if identity/ in the directory has the keys of the backup.
  std::optional<tls::PrivateKey> recovery_key;
  MemberId member;  // 64 random bits
  WallTime now;
  // Called with the state of the backup before anything is written. May be null.
  std::function<void(const store::Snapshot&)> look_at = nullptr;
  bool needs_all_secrets = false;  // fail with `invalid` if a Secret cannot be decrypted
};
struct Restored {
  archive::Summary from;
  Recovered begun;
  uint64_t unreadable_secrets = 0;  // the cluster could not read them before the backup either
  std::vector<PeerAddress> ended;   // the other members in the backup
};
// Creates a data directory from a backup, and ends the old Raft group like recover(). It checks the
// file, the keys, the directory and the free space before it writes anything. The node may start
// with any name and address.
[[nodiscard]] Result<Restored> restore_snapshot(const RestoreRequest& request);

}  // namespace shoal::cluster
