// `shoald --help=json`, from which tools/dev/site generates the man page and the reference.

#include "node/options/flags.hpp"
#include "schema/base/json/value.hpp"
#include "schema/base/json/writer.hpp"

namespace shoal::node {

std::string flags_json(std::string_view usage, const po::options_description& flags) {
  json::Array options;
  for (const auto& flag : flags.options())
    options.push_back(json::Members{{"name", flag->long_name()},
                                    {"value", flag->semantic()->max_tokens() > 0 ? "VALUE" : ""},
                                    {"help", flag->description()}});
  return json::print(json::Members{{"help", usage}, {"options", std::move(options)}}) + "\n";
}

}  // namespace shoal::node
