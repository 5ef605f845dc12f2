#include "tools/operations/ui/browser.hpp"

#include <unistd.h>

#include <cstdlib>

#include "schema/base/files.hpp"
#include "tools/machines/local/processes.hpp"

namespace shoal::ui {
namespace {

std::string variable_or(const char* name, const char* otherwise) {
  const char* value = std::getenv(name);
  return value && *value ? value : otherwise;
}

}  // namespace

BrowserLauncher::~BrowserLauncher() {
  if (!file_.empty()) unlink(file_.c_str());
}

Status BrowserLauncher::open(const std::string& link) {
  constexpr std::string_view suffix = ".html";
  std::string file = variable_or("TMPDIR", "/tmp") + "/shoal-ui-XXXXXX" + std::string(suffix);
  const Fd fd(mkstemps(file.data(), suffix.size()));  // with mode 0600
  if (!fd) return local::errno_status("cannot create " + file);
  file_ = file;
  const std::string page =
      R"(<!doctype html><meta http-equiv="refresh" content="0; url=)" + link + "\">\n";
  if (!write_all(fd.get(), page)) return local::errno_status("cannot write " + file);
  local::Launch browser;
  browser.command = {variable_or("BROWSER", "xdg-open"), file_};
  browser.log_file = "/dev/null";
  return local::launch(browser).status();
}

}  // namespace shoal::ui
