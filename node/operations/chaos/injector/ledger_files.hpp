#pragma once
// LedgerFiles saves a node's ledger in a private folder on a tmpfs: one file for each fault, and
// one for the last request to end all faults. The files survive shoald and its guard. A reboot
// removes them, together with all effects of faults. One thread at a time may use it.

#include "actors/chaos/faults/faults.capnp.hpp"
#include "actors/chaos/faults/ledger.hpp"

namespace shoal::chaos {

class LedgerFiles {
 public:
  // Files of a cluster with another id are ignored. With an empty `folder`, saving fails.
  LedgerFiles(std::string folder, std::string cluster)
      : folder_(std::move(folder)), cluster_(std::move(cluster)) {}

  // Deletes the files that it cannot use.
  Ledger load() const;
  chaos::SavedStop load_stop() const;

  Status save(const LedgerEntry& record) const;
  Status save_stop(chaos::SavedStop stop) const;
  void remove(const LedgerEntry& record) const;
  void remove_all() const;

 private:
  std::string file_of(const LedgerEntry& record) const;
  Status write(const std::string& file, const Bytes& content) const;

  const std::string folder_, cluster_;
};

}  // namespace shoal::chaos
