#pragma once
// Starts the programs of a run, with their output in files.

#include <fcntl.h>
#include <unistd.h>

#include "schema/base/fd.hpp"
#include "schema/base/files.hpp"
#include "schema/base/json/parse.hpp"
#include "tools/machines/local/processes.hpp"
#include "tools/sdk/project/process.hpp"

namespace shoal::operators {

// Appends to the file `log`.
inline Result<std::unique_ptr<project::Process>> start_logged(std::vector<std::string> command,
                                                              std::vector<std::string> environment,
                                                              const std::string& log) {
  const Fd fd(::open(log.c_str(), O_WRONLY | O_CREAT | O_APPEND | O_CLOEXEC, 0600));
  if (!fd) return local::errno_status("cannot create " + log);
  return project::Process::start(
      {.command = std::move(command)},
      {.environment = std::move(environment), .stdout_fd = fd.get(), .stderr_fd = fd.get()});
}

// Returns a sentence with the last lines of a log, for an error message.
inline std::string quote_log(const std::string& log) {
  constexpr size_t shown_bytes = 1500, read_bytes_max = 64 << 20;
  std::string text = read_file(log, read_bytes_max);
  if (text.size() > shown_bytes) text = "..." + text.substr(text.size() - shown_bytes);
  while (text.ends_with('\n')) text.pop_back();
  return text.empty() ? "It has printed nothing." : "Its last output:\n" + json::repair_utf8(text);
}

}  // namespace shoal::operators
