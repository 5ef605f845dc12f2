#pragma once
// ObjectCopies collects objects that a client has listed, and presents them as a View. The client
// can then run the same decisions as a node. Not thread safe; pure.

#include <map>

#include "schema/base/result.hpp"
#include "storage/objects/view.hpp"

namespace shoal::advice {

class ObjectCopies {
 public:
  // Adds one page of a list in JSON, and returns its continue token. An object replaces an earlier
  // one with the same name. Code::internal: the text is not such a list.
  Result<std::string> add_page(const schema::Kind& kind, std::string_view text);
  objects::View view() const;

 private:
  std::map<std::string, store::ObjectPtr> objects_;
};

}  // namespace shoal::advice
