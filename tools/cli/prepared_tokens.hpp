#pragma once
// The file of `shoal token prepare`, which `shoal token import` and `shoal init` read.

#include "actors/cluster/rules/join_token.hpp"
#include "tools/cli/arguments.hpp"

namespace shoal::cli {

// The path "-" is stdin. The error is bad_request.
Result<std::vector<cluster::PreparedToken>> read_prepared_tokens(const std::string& path);

// Makes the cluster of `arguments` accept the tokens. It leaves out those that have expired, and
// fails if all have. Returns a JSON list of the others.
Result<std::string> import_tokens(const Arguments& arguments,
                                  const std::vector<cluster::PreparedToken>& tokens);

}  // namespace shoal::cli
