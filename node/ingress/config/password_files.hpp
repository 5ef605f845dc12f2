#pragma once
// PasswordFiles reads the users of all Ingresses, and decides which files HAProxy gets. That needs
// a limit, because HAProxy computes their hashes each time it starts. Pure. Not for other modules.

#include "actors/routing/table.hpp"

namespace shoal::haproxy {

class PasswordFiles {
 public:
  struct File {
    std::vector<routing::User> users;  // none if the Secret is missing or not valid
    bool fits = false;                 // there is time for its hashes
  };

  // The files of older Ingresses come first.
  PasswordFiles(const routing::Table& table, const objects::View& view);

  // Returns null if the namespace has more files than it can have rules.
  const File* find(const routing::BasicAuth& auth) const;

 private:
  // By the namespace, the name and the format of the Secret.
  std::map<std::tuple<std::string, std::string, bool>, File> files_;
};

}  // namespace shoal::haproxy
