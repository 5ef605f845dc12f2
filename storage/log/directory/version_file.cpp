#include "storage/log/directory/version_file.hpp"

#include <fcntl.h>
#include <fmt/format.h>
#include <sys/stat.h>
#include <unistd.h>

#include <array>
#include <cerrno>
#include <charconv>
#include <filesystem>
#include <system_error>

#include "schema/base/files.hpp"
#include "schema/base/mutex.hpp"

namespace shoal::log {
namespace {

constexpr size_t version_bytes_max = 256;

// Removes the first line from `text` and returns what follows `word` in it.
std::optional<std::string_view> take_line(std::string_view& text, std::string_view word) {
  const auto end = text.find('\n');
  if (end == text.npos || !text.starts_with(word)) return std::nullopt;
  const auto line = text.substr(word.size(), end - word.size());
  text.remove_prefix(end + 1);
  return line;
}

bool read_number(std::string_view digits, uint32_t& number) {
  const auto* last = digits.data() + digits.size();
  const auto [end, error] = std::from_chars(digits.data(), last, number);
  return error == std::errc() && end == last;
}

Status check_format(const std::string& data_directory, uint32_t format) {
  if (format <= directory_format_level) return {};
  return {Code::forbidden,
          fmt::format("{} has format {}, written by a newer shoald; this one reads up to {}: "
                      "start the newer program",
                      data_directory, format, directory_format_level)};
}

}  // namespace

std::string print_version(const Version& version) {
  auto text = fmt::format("cluster {}\nformat {}\n", version.cluster, version.format);
  if (version.level != level_first) text += fmt::format("level {}\n", version.level);
  return text;
}

Result<Version> parse_version(std::string_view text) {
  const Status bad(Code::bad_request, "VERSION is not lines of cluster, format and level");
  Version out;
  const auto cluster = take_line(text, "cluster ");
  const auto format = take_line(text, "format ");
  if (!cluster || cluster->empty() || !format || !read_number(*format, out.format)) return bad;
  out.cluster = *cluster;
  if (text.empty()) return out;
  const auto level = take_line(text, "level ");
  if (!level || !read_number(*level, out.level) || !text.empty()) return bad;
  return out;
}

Result<std::optional<Version>> read_version(const std::string& data_directory) {
  const auto path = data_directory + "/VERSION";
  const Fd file(::open(path.c_str(), O_RDONLY | O_CLOEXEC));
  if (!file) {
    if (errno == ENOENT) return std::optional<Version>();
    return file_status(path);
  }
  std::array<char, version_bytes_max> buffer;
  const auto size = ::read(file.get(), buffer.data(), buffer.size());
  if (size < 0) return file_status(path);
  SHOAL_ASSIGN(auto version, parse_version({buffer.data(), static_cast<size_t>(size)}));
  return std::optional<Version>(std::move(version));
}

Status write_version(const std::string& data_directory, const Version& version) {
  std::error_code error;
  std::filesystem::create_directories(data_directory, error);
  if (error) return file_status(data_directory, error.value());
  if (::chmod(data_directory.c_str(), 0700) != 0) return file_status(data_directory);
  return write_private_file(data_directory + "/VERSION", print_version(version));
}

Status claim_directory(const std::string& data_directory, const std::string& cluster) {
  SHOAL_ASSIGN(const auto found, read_version(data_directory));
  if (!found) return write_version(data_directory, {cluster});
  if (found->cluster != cluster)
    return {Code::forbidden,
            fmt::format("{} belongs to cluster {}, not to {}: choose another data directory, or "
                        "remove it to join as a new node",
                        data_directory, found->cluster, cluster)};
  return check_format(data_directory, found->format);
}

Status check_directory(const std::string& data_directory, const Levels& known) {
  SHOAL_ASSIGN(const auto found, read_version(data_directory));
  if (!found) return {};
  SHOAL_TRY(check_format(data_directory, found->format));
  const auto status = check_level(found->level, known);
  if (status.ok()) return {};
  return {status.code(), data_directory + ": " + status.message()};
}

// Serializes reading and rewriting the file, so that the level never falls. It guards no memory.
static Mutex noting_level;

Status note_level(const std::string& data_directory, uint32_t level) EXCLUDES(noting_level) {
  const Lock lock(noting_level);
  SHOAL_ASSIGN(auto found, read_version(data_directory));
  if (!found || found->level >= level) return {};
  found->level = level;
  return write_version(data_directory, *found);
}

}  // namespace shoal::log
