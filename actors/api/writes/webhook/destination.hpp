#pragma once
// Finds the server that a webhook's address leads to. A Service is reached through one of its ready
// endpoints. Pure.

#include <cstdint>
#include <string>

#include "actors/api/writes/webhook/review_request.hpp"
#include "storage/objects/view.hpp"

namespace shoal::webhook {

struct Destination {
  std::string host;  // a name or an IP address
  uint16_t port = 0;
  std::string server_name;  // that the certificate must contain
  std::string authority;    // for the Host header: HOST:PORT as in the URL
  std::string path;
  bool operator==(const Destination&) const = default;
};

// Finds the server of an https URL by the host that it names.
Result<Destination> destination_of_url(std::string_view url);

// `choice` selects one of several endpoints. Errors have the messages of Kubernetes.
Result<Destination> destination_of(const Address& address, const objects::View& view,
                                   uint64_t choice);

}  // namespace shoal::webhook
