#include "node/network/ingress/access_log.hpp"

#include <fcntl.h>
#include <unistd.h>

#include <algorithm>
#include <charconv>

#include "node/runtime/shim/host/files.hpp"

namespace shoal::network {
namespace {

constexpr std::string_view routine_messages[] = {" stopped (cumulated conns",
                                                 "for maintenance",
                                                 "forced maintenance",
                                                 "[NOTICE]",
                                                 "no SSL certificate specified",
                                                 "FD limit",
                                                 "] ingress/",  // a failed handshake in 2.4
                                                 " changed its ",
                                                 "has no server available"};

// Returns the text between the key and the next comma.
std::string_view value_after(std::string_view line, std::string_view key) {
  const size_t start = line.find(key);
  if (start == line.npos) return {};
  line.remove_prefix(start + key.size());
  return line.substr(0, line.find(','));
}

int64_t number_in(std::string_view text) {
  int64_t number = 0;
  std::from_chars(text.data(), text.data() + text.size(), number);
  return number;
}

}  // namespace

AccessLog::AccessLog(std::string path, metrics::Registry& registry, int64_t file_bytes_max)
    : path_(std::move(path)), file_bytes_max_(file_bytes_max), metrics_(registry) {}

void AccessLog::take(std::vector<std::string_view>& lines) {
  std::string text;
  std::erase_if(lines, [&](std::string_view line) {
    if (!line.starts_with("{\"time\":"))
      return std::ranges::any_of(routine_messages,
                                 [&](auto part) { return line.find(part) != line.npos; });
    count(line);
    if (!path_.empty()) text.append(line).append("\n");
    return true;
  });
  if (!text.empty()) append(text);
}

void AccessLog::count(std::string_view line) {
  line = line.substr(0, line.find("\"client\":"));  // the client chooses the further fields
  const auto status = value_after(line, "\"status\":");
  if (status.empty()) return;  // a connection without a valid request
  auto route = value_after(line, "\"route\":\"");
  route = route.substr(0, route.find('"'));
  const size_t slash = route.find('/');
  const auto namespace_ = slash == route.npos ? "" : route.substr(0, slash);
  const auto name = slash == route.npos ? "" : route.substr(slash + 1);
  // Backends choose the code, and must not use up the series of the family.
  const int64_t code = number_in(status);
  const bool is_standard =
      code >= 100 && code < 600 && (code % 100 <= (code / 100 == 4 ? 31 : 8) || code == 451);
  metrics_.requests.with({namespace_, name, is_standard ? status : "other"}).add();
  metrics_.durations.with({namespace_, name})
      .observe(std::chrono::milliseconds(
          std::max<int64_t>(number_in(value_after(line, "\"duration_ms\":")), 0)));
}

// Opens the file each time, so that an administrator may move or delete it. A full disk loses
// lines.
void AccessLog::append(std::string_view text) const {
  const auto open_file = [&] {
    return Fd(open(path_.c_str(), O_WRONLY | O_APPEND | O_CREAT | O_CLOEXEC, 0600));
  };
  Fd file = open_file();
  if (!file && shim::make_folders(path_.substr(0, path_.rfind('/')), 0700)) file = open_file();
  if (write(file.get(), text.data(), text.size()) > 0 &&
      lseek(file.get(), 0, SEEK_CUR) >= file_bytes_max_)
    rename(path_.c_str(), (path_ + ".1").c_str());
}

}  // namespace shoal::network
