#pragma once
// The values that a broker, a node and its job exchange (docs/internals/volume-backups.md). The
// readers accept any JSON. Pure.

#include <vector>

#include "actors/cluster/backup/rules/settings.hpp"
#include "schema/base/json/value.hpp"

namespace shoal::backup {

inline constexpr size_t snapshots_listed_max = 1000;

// Identifies an order in each later question about it. It grants nothing.
struct Ticket {
  std::string volume;      // a PersistentVolume; empty: the pushed images of the node
  std::string repository;  // its id
  std::string bucket;      // Bucket::location()
  bool restores = false;
  std::string request;  // Repository::request, or the value of restore_annotation
  int64_t attempt = 0;  // Repository::attempts
  int64_t began_s = 0;
  std::vector<std::string> images;  // the marks of the images that are saved
  int64_t epoch = 0;                // of the writer of a replicated volume
};

struct PodCommand {
  std::string pod, pod_uid, container;
  int64_t restarts = 0;
  std::vector<std::string> words;  // empty: there is no command
};

// One backup or restore.
struct Order {
  Ticket ticket;
  std::string folder;    // in the node's folder of volumes; the node makes it a path
  std::string password;  // of this repository only; never logged
  Bucket bucket;         // without credentials
  Retention retention;
  PodCommand command;
  int64_t read_part = 0;           // also prune, and read this one of check_parts; 0: do neither
  int64_t at_s = 0;                // restore the last snapshot up to this time; 0: the newest
  std::vector<std::string> files;  // the blobs to restore, as OWNER/HEX
  // Set by the node: a folder on the same disk for the job, and the bytes that must stay free.
  std::string work;
  int64_t free_min = 0;
  bool is_replicated = false;  // the parent of `folder` is a file system that can be fenced
};
inline constexpr int64_t check_parts = 30;

// A restore fills this folder, and renames its content when that is complete.
inline std::string staging_folder(const std::string& work) {
  return work + "/restore";
}

struct OrderResult {
  std::string error;           // empty: success
  bool folder_exists = false;  // so nothing was restored
  // The times of all snapshots, the oldest first, or that of the restored one.
  std::vector<int64_t> snapshots;
  int64_t bytes = 0;  // of the files that were saved or restored
};

json::Value json_of(const Ticket& ticket);
json::Value json_of(const Order& order);
json::Value json_of(const OrderResult& result);
Ticket ticket_in(const json::Value& value);
Order order_in(const json::Value& value);
// Bounds the result, and makes its error safe for terminals.
OrderResult result_in(const json::Value& value);

template <class T>
json::Array json_list(const std::vector<T>& values) {
  return {values.begin(), values.end()};
}

}  // namespace shoal::backup
