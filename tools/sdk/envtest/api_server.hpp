#pragma once
// Translates a command line of kube-apiserver into one of shoald. Pure.

#include <functional>
#include <span>
#include <string>
#include <vector>

#include "tools/sdk/envtest/flags.hpp"

namespace shoal::envtest {

extern const FlagTable api_server_flags;

// The information that the program `etcd` of this folder reports about itself.
struct EtcdAnswer {
  std::string data_dir;
  bool unsafe_no_fsync = false;
};
inline constexpr std::string_view etcd_answer_path = "/shoal/data-dir";
std::string encode(const EtcdAnswer& answer);
Result<EtcdAnswer> decode_etcd_answer(std::string_view text);

// The arguments of shoald.
struct ShoaldCommand {
  std::vector<std::string> arguments;
  std::vector<std::string> warnings;  // besides those of the command line
};
using FileExists = std::function<bool(const std::string& path)>;
// `nodes` is the value of SHOAL_TEST_NODES. If it is empty or 0, shoald serves only the API.
Result<ShoaldCommand> shoald_command(const CommandLine& given, const EtcdAnswer& etcd,
                                     std::string_view nodes, const FileExists& exists);

}  // namespace shoal::envtest
