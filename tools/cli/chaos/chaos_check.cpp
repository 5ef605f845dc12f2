// `shoal chaos check` judges a saved run again.

#include "tools/cli/chaos/chaos_commands.hpp"

#include <fmt/format.h>
#include <sys/stat.h>

#include <cerrno>
#include <cstdio>
#include <cstdlib>
#include <cstring>
#include <filesystem>
#include <thread>

#include "schema/base/files.hpp"
#include "tools/chaos/run/run_file.hpp"
#include "tools/cli/command.hpp"
#include "tools/cli/terminal.hpp"
#include "tools/operations/ui/assets.hpp"

namespace shoal::cli {
namespace {

Status chaos_file_error(const char* verb, const std::string& path, int error) {
  return {Code::unavailable, fmt::format("cannot {} {}: {}", verb, path, std::strerror(error))};
}

Status save_pieces(const std::string& path,
                   const std::function<void(const chaos::TextSink&)>& produce) {
  const auto write_pieces = [&](int fd) {
    int error = 0;
    produce([&](std::string_view piece) {
      if (!error && !write_all(fd, piece)) error = errno;
    });
    errno = error;
    return error == 0;
  };
  std::error_code ignored;
  const auto existing = std::filesystem::symlink_status(path, ignored);
  // A link or a device, such as /dev/stdout, must not be replaced.
  if (exists(existing) && !is_regular_file(existing)) {
    const Fd file(::open(path.c_str(), O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC, 0666));
    return file && write_pieces(file.get()) ? Status() : chaos_file_error("write", path, errno);
  }
  // Reports are meant to be shared, so they get the user's default mode.
  const mode_t mask = ::umask(077);
  ::umask(mask);
  const Status saved = replace_file(
      path, false, [&](int fd) { return ::fchmod(fd, 0666 & ~mask) == 0 && write_pieces(fd); });
  return saved.ok() ? saved : chaos_file_error("write", path, errno);
}

void run_on_two_threads(const chaos::Task& first, const chaos::Task& second) {
  const std::jthread other(second);
  first();
}

Status save_checked_run(const Arguments& arguments, const chaos::Run& run,
                        const chaos::Report& report) {
  if (arguments.has("out")) {
    const std::string folder = arguments.get("out"), page = folder + "/report.html";
    std::error_code error;
    std::filesystem::create_directories(folder, error);
    if (error) return chaos_file_error("create", folder, error.value());
    SHOAL_TRY(save_text(ui::render_report_page(report_json(run, report)), page));
    say("wrote " + page);
  }
  if (arguments.has("junit"))
    SHOAL_TRY(save_text(report_junit(run, report), arguments.get("junit")));
  if (!arguments.has("export-history")) return {};
  return save_pieces(arguments.get("export-history"),
                     [&](const chaos::TextSink& sink) { export_history(run, sink); });
}

}  // namespace

Status save_run(const chaos::Run& run, const std::string& path) {
  return save_pieces(path, [&](const chaos::TextSink& sink) { write_run(run, sink); });
}

Status save_text(std::string_view text, const std::string& path) {
  return save_pieces(path, [&](const chaos::TextSink& sink) { sink(text); });
}

Result<chaos::Run> load_run(const std::string& path) {
  std::FILE* file = std::fopen(path.c_str(), "re");
  if (!file) return chaos_file_error("read", path, errno);
  std::string buffer(1 << 18, '\0');
  int error = 0;
  auto run = chaos::read_run(chaos::TextSource([&] {
    const size_t size = std::fread(buffer.data(), 1, buffer.size(), file);
    if (std::ferror(file)) error = errno;
    return std::string_view(buffer.data(), error ? 0 : size);
  }));
  std::fclose(file);
  if (error) return chaos_file_error("read", path, error);
  if (run.ok()) return run;
  return Status(Code::invalid,
                fmt::format("cannot judge {}: {}. Give the unchanged run.json that `shoal chaos "
                            "run` has written.",
                            path, run.status().message()));
}

Result<int> run_chaos_check(const Arguments& arguments) {
  if (arguments.words().size() != 2)
    return Status(Code::bad_request, "name one file: shoal chaos check run.json");
  std::string path = arguments.words()[1];
  if (std::error_code ignored; std::filesystem::is_directory(path, ignored)) path += "/run.json";
  SHOAL_ASSIGN(const chaos::Run run, load_run(path));
  const chaos::Report report = judge(run, run_on_two_threads);
  SHOAL_TRY(save_checked_run(arguments, run, report));
  const bool colors = isatty(STDOUT_FILENO) && !std::getenv("NO_COLOR");
  print_styled(arguments.json() ? escape_controls(report_json(run, report))
                                : report_text(run, report, colors));
  return exit_code(report);
}

}  // namespace shoal::cli
