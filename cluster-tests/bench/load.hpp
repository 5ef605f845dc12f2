#pragma once
// The load generator of bench/store. It runs closed-loop clients, each with one pending write, and
// measures their latencies. A Target sends the writes to one kind of server.

#include <atomic>
#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "schema/base/result.hpp"
#include "schema/base/time.hpp"

namespace shoal::bench {

struct LoadOptions {
  std::string address;   // host:port of the server
  std::string data_dir;  // shoal only: contains the node's key and cluster ID
  std::string node;      // shoal only: the node's name
  int clients = 1;
  int connections = 1;  // etcd only
  double seconds = 3;
  double warm_up_s = 0.5;
  size_t value_bytes = 256;
  uint64_t keys = 100'000;  // each write picks one of this many keys at random
};

class Target {
 public:
  virtual ~Target() = default;
  // Calls `done` once, on the target's thread. Call write() on that thread, or before it starts.
  virtual void write(int client, uint64_t key, std::function<void(bool acknowledged)> done) = 0;
  virtual void run_for(Duration time) = 0;  // blocks
};

Result<std::unique_ptr<Target>> connect_shoal(const LoadOptions& load);
Result<std::unique_ptr<Target>> connect_etcd(const LoadOptions& load);

// {"clients":..,"writes":..,"total":..,"failed":..,"rate":..,"p50_ms":..,"p99_ms":..,"max_ms":..}
std::string run_load(const LoadOptions& load, Target& target);

// Both servers get the same keys and values. The values cannot be compressed.
std::string key_text(uint64_t key);
std::string value_of(const LoadOptions& load);

}  // namespace shoal::bench
