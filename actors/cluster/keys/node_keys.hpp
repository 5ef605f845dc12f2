#pragma once
// NodeKeys gives a node the current keys of its cluster. Each use first checks the replicated state
// for newer ones, so the node has a data key before it can see a Secret that needs it. It never
// returns to older keys, even while the node replays old log entries. Thread safe.

#include <functional>

#include "actors/cluster/keys/key_set.hpp"
#include "schema/base/mutex.hpp"

namespace shoal::keys {

class NodeKeys final : public objects::Keyring {
 public:
  // `known` are the keys from the node's files. `state` returns the newest state of its replica.
  NodeKeys(KeySet known, tls::PrivateKey node_key, std::function<store::Snapshot()> state);

  std::shared_ptr<const KeySet> current() const { return refreshed().keys; }
  const std::string& public_key() const { return public_key_; }  // of this node, DER

  Bytes seal(std::string_view object_key, std::string_view text) const override;
  Result<std::string> open(std::string_view object_key, std::string_view sealed) const override;

 private:
  struct Known {
    explicit Known(KeySet set);
    std::shared_ptr<const KeySet> keys;
    std::shared_ptr<const objects::Keyring> keyring;
  };
  Known refreshed() const;
  Result<KeySet> unlock(const KeyRecord& record) const REQUIRES(mutex_);

  const tls::PrivateKey node_key_;
  const std::string public_key_;
  const std::function<store::Snapshot()> state_;
  mutable Mutex mutex_;
  mutable Known known_ GUARDED_BY(mutex_);
  mutable Revision seen_ GUARDED_BY(mutex_);  // of the record that was read last
};

}  // namespace shoal::keys
