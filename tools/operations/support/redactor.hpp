#pragma once
// Redactor removes secrets from everything that goes into a support bundle. It removes the fields
// of objects in which users put credentials, texts that look like credentials, and the values of
// the cluster's Secrets wherever they appear. Pure.

#include <map>
#include <string>
#include <vector>

#include "schema/base/json/value.hpp"

namespace shoal::support {

inline constexpr std::string_view redacted = "<redacted>";
// Shorter values would match ordinary words. Longer ones do not fit into a log line.
inline constexpr size_t secret_bytes_min = 6, secret_bytes_max = 4096;

class Redactor {
 public:
  // `secret` is a Secret as the API returns it.
  void learn(const json::Value& secret);

  std::string text(std::string_view text) const;
  // Accepts any object of the API, but not Secrets and ConfigMaps.
  void object(json::Value& object) const;

 private:
  void add(std::string_view value);
  void member(std::string_view parent, std::string_view key, json::Value& value) const;

  std::map<std::string, std::vector<std::string>, std::less<>> values_;  // by their first bytes
};

}  // namespace shoal::support
