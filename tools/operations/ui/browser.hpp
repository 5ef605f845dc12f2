#pragma once
// Opens a link that contains a secret in the user's browser. Not thread safe.

#include <string>

#include "schema/base/result.hpp"

namespace shoal::ui {

// Every user of a machine can read the arguments of a process. The browser therefore gets the path
// of a private file, which redirects to the link. The destructor removes that file.
class BrowserLauncher {
 public:
  BrowserLauncher() = default;
  BrowserLauncher(const BrowserLauncher&) = delete;
  ~BrowserLauncher();

  // Starts $BROWSER, or else xdg-open, and does not wait for it. `link` must need no escaping.
  Status open(const std::string& link);

 private:
  std::string file_;
};

}  // namespace shoal::ui
