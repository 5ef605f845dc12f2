#pragma once
// Extensions serves the API groups that are not in the table of kinds, such as those of aggregated
// API servers. Thread safe; nothing blocks.

#include <memory>

#include "actors/api/rest/call.hpp"

namespace shoal::http {
class Exchange;
}

namespace shoal::api {

class Extensions {
 public:
  virtual ~Extensions() = default;
  // Returns true if it has taken over the exchange. The call is authorized and has a request.
  virtual bool serve(const Call& call, const std::shared_ptr<http::Exchange>& exchange) = 0;
  // Adds the extensions to this server's own answer, if that is a document that lists API groups.
  virtual void add_to_document(const Call& call, Answer& answer) const = 0;
};

}  // namespace shoal::api
