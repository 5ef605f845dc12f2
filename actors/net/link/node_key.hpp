#pragma once
// NodeKey is the long-lived key of a node. The certificate exists only because TLS requires one;
// its dates are ignored. A node is identified by the pin (hash) of its public key.

#include <string>

#include "schema/base/link.hpp"
#include "schema/base/result.hpp"

namespace shoal::tls {
class Certificate;
}

namespace shoal::link {

struct NodeKey {
  std::string private_pem;  // never logged
  std::string certificate_pem;
  KeyPin pin;
};

Result<NodeKey> make_node_key();
// Reads node.key and node.crt from `directory`. Creates them with mode 0600 if both are missing.
Result<NodeKey> load_or_make_node_key(const std::string& directory);
std::string pin_text(const KeyPin& pin);  // hexadecimal

// Returns the pin of a certificate's public key.
KeyPin pin_of(const tls::Certificate& certificate);

}  // namespace shoal::link
