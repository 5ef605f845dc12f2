#pragma once
// The options in a request's query, for lists and watches, writes and deletions. They are parsed
// and checked once. Which options can be combined follows the rules of Kubernetes. Pure.

#include <cstdint>
#include <optional>
#include <string>

#include "actors/api/access/request/target.hpp"
#include "schema/base/result.hpp"

namespace shoal::api {

enum class VersionMatch { unset, exact, not_older_than };

struct ListOptions {
  std::string label_selector;
  std::string field_selector;
  std::string continue_token;
  int64_t limit = 0;             // number of objects; 0: no limit
  std::string resource_version;  // as text, because "", "0" and other numbers mean different things
  VersionMatch match = VersionMatch::unset;
  bool watch = false;
  bool bookmarks = false;
  bool send_initial_events = false;
  std::optional<int64_t> timeout_s;
};
Result<ListOptions> list_options(const Query& query, bool watch);

enum class FieldValidation { ignore, warn, strict };

struct WriteOptions {
  bool dry_run = false;
  FieldValidation field_validation = FieldValidation::warn;
  std::string field_manager;
  bool force = false;
};
inline constexpr size_t field_manager_max_bytes = 128;
// Whether a field manager's name may contain the character.
constexpr bool is_printable(char c) {
  return static_cast<unsigned char>(c) >= 0x20 && c != 0x7f;
}

// The options of a create, an update or a patch. `applies`: the patch is a server-side apply.
Result<WriteOptions> write_options(const Query& query, Verb verb = Verb::create,
                                   bool applies = false);

// Parses a resourceVersion that must be a number; "" gives 0.
Result<uint64_t> parse_version(std::string_view text);

}  // namespace shoal::api
