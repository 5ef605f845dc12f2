#include "tools/cli/command.hpp"

#include <sys/stat.h>
#include <unistd.h>

#include <charconv>
#include <cstdio>

#include "tools/cli/terminal.hpp"
#include "tools/machines/local/processes.hpp"

namespace shoal::cli {

std::string path_of_program(const Command& command) {
  return local::executable_folder() + "/" + command.program;
}

Option cluster_name_option() {
  return {"name", "NAME", "the local cluster", "shoal"};
}
Option output_option() {
  return {"output,o", "FORMAT", "output format: json (default: text)"};
}
Option node_option() {
  return {"node", "N", "the node that answers (default: this machine's, or any)"};
}

Result<std::pair<std::string, std::string>> kind_and_name(const Arguments& arguments) {
  std::vector<std::string> words = arguments.words();
  if (const size_t slash = words.size() == 1 ? words[0].find('/') : std::string::npos;
      slash != std::string::npos)
    words = {words[0].substr(0, slash), words[0].substr(slash + 1)};
  if (words.size() != 2 || words[1].empty())
    return Status(Code::bad_request, "name one object, such as pod/web-1");
  return std::pair(words[0], words[1]);
}

Status split_address(const std::string& text, std::string& host, uint16_t& port) {
  const size_t colon = text.rfind(':');
  const char* last = text.data() + text.size();
  if (colon != text.npos && colon > 0) {
    const auto [end, error] = std::from_chars(text.data() + colon + 1, last, port);
    host = text.substr(0, colon);
    if (error == std::errc() && end == last && port != 0) return {};
  }
  return {Code::bad_request, "'" + text + "' is not HOST:PORT"};
}

void say(const std::string& line) {
  std::fprintf(stderr, "shoal: %s\n", escape_controls(line).c_str());
  std::fflush(stderr);
}

void print(const std::string& text) {
  print_styled(escape_controls(text));
}

void print_secret(const std::string& text) {
  struct stat file = {};
  if (fstat(STDOUT_FILENO, &file) == 0 && S_ISREG(file.st_mode) && file.st_size == 0 &&
      fchmod(STDOUT_FILENO, 0600) != 0)
    say("the output is a secret, but its file could not be made private");
  print(text);
}

}  // namespace shoal::cli
