#pragma once
// The decisions of `shoal volume restore`. Each step follows from the objects alone, so the command
// can be interrupted and repeated. No step deletes a claim, a pod or a file. The views have the
// claims, volumes, repositories, nodes, storage classes and the storage pool. Pure.

#include "node/operations/backup/volume_rules/repository.hpp"

namespace shoal::backup {

struct RestoreWish {
  std::string namespace_, claim;  // whose backup is wanted
  std::string target;             // the claim to fill, in the same namespace
  std::string node;               // empty: any
  int64_t at_s = 0;               // 0: the newest backup
  bool own_only = false;          // not the backups of an earlier claim with the same name
  std::string unique;             // random, for the order and the name of a new folder
  // For a new claim. By default, it gets those of the saved one.
  std::string storage_class = "";
  std::optional<api::Quantity> size = {};
};

// A request to the API.
struct RestoreStep {
  std::string method, path;
  json::Value body;
  bool is_last = false;  // it gives the node its order
};
Result<RestoreStep> next_restore_step(const objects::View& view, const RestoreWish& wish);

// Call this after the last step. Returns nothing while the node works.
std::optional<OrderResult> restore_result(const objects::View& view, const RestoreWish& wish);

}  // namespace shoal::backup
