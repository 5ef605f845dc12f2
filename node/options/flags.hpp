#pragma once
// The declarations that the files of this module share. Not for other modules.

#include <boost/program_options.hpp>
#include <sstream>

#include "node/options/options.hpp"

namespace shoal::options {

namespace po = boost::program_options;

inline Status wrong(const std::string& flag, const std::string& why) {
  return {Code::invalid, "--" + flag + ": " + why + "; see shoald --help"};
}

inline void set_text(const po::variables_map& given, const char* flag, std::string& target) {
  if (given.count(flag)) target = given[flag].as<std::string>();
}

// Each value may contain several texts, separated by commas if `split` is set.
inline void set_texts(const po::variables_map& given, const char* flag, bool split,
                      std::vector<std::string>& target) {
  if (!given.count(flag)) return;
  for (const auto& value : given[flag].as<std::vector<std::string>>()) {
    std::stringstream parts(value);
    for (std::string part; std::getline(parts, part, split ? ',' : '\0');)
      if (!part.empty()) target.push_back(part);
  }
}

inline Status set_seconds(const po::variables_map& given, const char* flag, Duration& target,
                          int64_t lowest = 0) {
  if (!given.count(flag)) return {};
  int64_t seconds = given[flag].as<int64_t>();
  if (seconds < lowest || seconds > 86400)
    return wrong(flag, "must be between " + std::to_string(lowest) + " and 86400");
  target = std::chrono::seconds(seconds);
  return {};
}

// Adds the flags to `given`, and those that take effect also to `texts`.
inline void store_flags(const po::parsed_options& parsed, po::variables_map& given,
                        decltype(Options::flags)& texts) {
  for (const po::option& flag : parsed.options) {
    const bool is_overridden =
        given.count(flag.string_key) && !given[flag.string_key].defaulted() &&
        !parsed.description->find(flag.string_key, false).semantic()->is_composing();
    if (!is_overridden)
      texts.emplace_back(flag.string_key, flag.value.empty() ? "true" : flag.value[0]);
  }
  po::store(parsed, given);
}

// ingress_flags.cpp. Options::manage_network and the other ports must be set before.
void add_ingress_flags(po::options_description& flags);
Status set_ingress_options(const po::variables_map& given, Options& options);

// address_flags.cpp. Options::advertise and the options of the Ingress must be set before.
void add_address_flags(po::options_description& flags);
Status set_address_options(const po::variables_map& given, Options& options);

// tls_names.cpp: --tls-san. Options::witness and tls_cert_file must be set before.
Status set_tls_names(const po::variables_map& given, Options& options);

// replica_flags.cpp. Options::worker must be set before.
Status note_replica_flags(const po::variables_map& given, Options& options);

// range_flags.cpp: the ranges of pods and Services, --election-timeout-ms and --open-firewall.
void add_range_flags(po::options_description& flags);
Status set_range_options(const po::variables_map& given, Options& options);

// pod_flags.cpp: the runtime, cgroups and eviction. Options::dev must be set before.
void add_pod_flags(po::options_description& flags);
Status set_pod_options(const po::variables_map& given, Options& options);

// volumes_dir.cpp. Local-path volumes are the only data of a node that no other node has. They must
// be outside the data directory, which several repairs tell the administrator to empty.
bool has_volumes_in_data_dir(const Options& options);

}  // namespace shoal::options
