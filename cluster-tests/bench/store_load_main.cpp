// shoal-store-load is the client of bench/store. It sends single-key writes to one server.

#include <cstdio>
#include <cstdlib>
#include <map>
#include <string>

#include "cluster-tests/bench/load.hpp"

namespace {

constexpr const char* usage =
    "shoal-store-load shoal|etcd --address HOST:PORT [--data-dir DIR --node NAME]\n"
    "  [--clients N] [--connections N] [--seconds S] [--warm-up S] [--value-bytes N] [--keys N]\n"
    "Each client has one write under way. Prints one JSON object.\n";

bool read(int argc, char** argv, shoal::bench::LoadOptions& load) {
  std::map<std::string, std::string> given;
  for (int i = 2; i + 1 < argc; i += 2) given[argv[i]] = argv[i + 1];
  auto number = [&](const char* name, double otherwise) {
    auto found = given.extract(name);
    return found.empty() ? otherwise : std::atof(found.mapped().c_str());
  };
  auto text = [&](const char* name) {
    auto found = given.extract(name);
    return found.empty() ? std::string() : found.mapped();
  };
  load.address = text("--address");
  load.data_dir = text("--data-dir");
  load.node = text("--node");
  load.clients = static_cast<int>(number("--clients", load.clients));
  const int connections = (load.clients + 15) / 16;
  load.connections = static_cast<int>(number("--connections", connections));
  load.seconds = number("--seconds", load.seconds);
  load.warm_up_s = number("--warm-up", load.warm_up_s);
  load.value_bytes = static_cast<size_t>(number("--value-bytes", double(load.value_bytes)));
  load.keys = static_cast<uint64_t>(number("--keys", double(load.keys)));
  return argc >= 2 && argc % 2 == 0 && given.empty() && !load.address.empty();
}

}  // namespace

int main(int argc, char** argv) {
  shoal::bench::LoadOptions load;
  if (!read(argc, argv, load)) {
    std::fputs(usage, stderr);
    return 2;
  }
  auto target = std::string(argv[1]) == "etcd" ? shoal::bench::connect_etcd(load)
                                               : shoal::bench::connect_shoal(load);
  if (!target.ok()) {
    std::fprintf(stderr, "shoal-store-load: %s\n", target.status().message().c_str());
    return 1;
  }
  std::puts(shoal::bench::run_load(load, **target).c_str());
  // Exit without waiting for writes that were never answered.
  std::fflush(stdout);
  std::_Exit(0);
}
