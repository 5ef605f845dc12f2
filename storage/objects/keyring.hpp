#pragma once
// Keyring encrypts the stored bodies of Secrets, so logs, databases, snapshots and messages between
// nodes do not contain their plain text. The result depends only on the keys, the object's key and
// the text. The implementation is in storage/objects/sealing. Immutable, thread safe.

#include <string>
#include <string_view>

#include "schema/base/bytes.hpp"
#include "schema/base/result.hpp"

namespace shoal::objects {

class Keyring {
 public:
  virtual ~Keyring() = default;
  // Encrypting the same text for the same object gives the same bytes, so an update without changes
  // can be recognized. For different objects the result always differs.
  virtual Bytes seal(std::string_view object_key, std::string_view text) const = 0;
  // Returns an error with Code::internal, which never contains any of the text, if the body is
  // damaged, belongs to another object, or was encrypted with an unknown key.
  virtual Result<std::string> open(std::string_view object_key, std::string_view sealed) const = 0;
};

}  // namespace shoal::objects
