#pragma once
// The continue token of a paged list, in the format of Kubernetes. It holds the revision at which
// the list began and the key after which it continues. A token without a revision continues in the
// newest state. Clients get such a token when the list's revision has left the history. Pure.

#include <string>
#include <string_view>

#include "schema/base/ids.hpp"
#include "schema/base/result.hpp"

namespace shoal::api {

struct ContinueToken {
  Revision revision;  // 0: the newest
  // The list continues after this text: the name of an object, with its namespace if the list
  // contains several.
  std::string after;
};
std::string print_continue(const ContinueToken& token);
Result<ContinueToken> parse_continue(std::string_view text);

// The state that a list is read from, and the key after which it continues.
struct ListStart {
  Revision revision;
  std::string after;  // empty: the list starts from its beginning
};
struct ListOptions;
// `now` is the newest revision. All keys of the list begin with `prefix`.
Result<ListStart> start_of(const ListOptions& options, Revision now, const std::string& prefix);

}  // namespace shoal::api
