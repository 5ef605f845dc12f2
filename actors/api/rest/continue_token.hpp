#pragma once
// The continue token of a paged list, in the form of Kubernetes: at which revision the list began
// and with which object it goes on. A token without a revision goes on in the newest state: clients
// get it when the list's own state is out of history. Pure.

#include <string>
#include <string_view>

#include "schema/base/ids.hpp"
#include "schema/base/result.hpp"

namespace shoal::api {

struct Continue {
  Revision revision;  // 0: the newest
  // The list goes on after this text: the name of an object, with its namespace if the list
  // contains several.
  std::string after;
};
std::string print_continue(const Continue& token);
Result<Continue> parse_continue(std::string_view text);

// The state that a list is read from, and the key after which it continues.
struct ListStart {
  Revision revision;
  std::string after;  // empty: the list starts from its beginning
};
struct ListOptions;
// `now` is the newest revision. All keys of the list begin with `prefix`.
Result<ListStart> start_of(const ListOptions& options, Revision now, const std::string& prefix);

}  // namespace shoal::api
