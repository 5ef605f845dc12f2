#include "tools/sdk/project/program.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <filesystem>
#include <optional>

#include "node/base/folder_entries.hpp"

namespace shoal::project {
namespace fs = std::filesystem;
namespace {

// Sorted. An unreadable folder has no entries.
std::vector<fs::path> visible_entries(const fs::path& folder) {
  auto entries = node::entries_of(folder);
  std::erase_if(entries,
                [](const auto& path) { return path.filename().string().starts_with('.'); });
  std::ranges::sort(entries);
  return entries;
}

bool is_file(const fs::path& path) {
  std::error_code error;
  return fs::is_regular_file(path, error);
}

// Returns the source file that is named like the folder, or else like a schema in it.
std::optional<fs::path> source_in(const fs::path& folder) {
  std::vector<std::string> names = {folder.filename()};
  for (const auto& entry : visible_entries(folder))
    if (entry.extension() == ".capnp") names.push_back(entry.stem());
  for (const auto& name : names)
    for (const char* extension : {".py", ".cpp"})
      if (is_file(folder / (name + extension))) return folder / (name + extension);
  return std::nullopt;
}

// The project of a built program is the folder above build/, or the one that it was built from.
fs::path folder_of_program(const fs::path& file) {
  const fs::path folder = file.parent_path();
  const fs::path above = folder.parent_path();
  for (const auto& candidate : {folder, above, above.parent_path() / folder.filename()})
    if (const auto source = source_in(candidate); source && source->stem() == file.stem())
      return candidate;
  return folder.filename() == "build" ? above : folder;
}

Result<Program> program_in_file(const fs::path& file, const fs::path& folder) {
  if (file.extension() != ".py") {
    if (access(file.c_str(), X_OK) == 0) return Program{file, folder, {file}};
    return Status(Code::not_found, file.string() + " is neither executable nor a Python script");
  }
  for (const auto& place : {folder, folder.parent_path()})
    if (const auto python = place / ".venv/bin/python"; is_file(python))
      return Program{file, folder, {python, file}};
  return Program{file, folder, {"python3", file}};
}

Result<Program> program_of_source(const fs::path& source) {
  const fs::path folder = source.parent_path();
  if (source.extension() == ".py") return program_in_file(source, folder);
  const fs::path own = folder / "build" / source.stem();
  const fs::path shared = folder.parent_path() / "build" / folder.filename() / source.stem();
  std::error_code error;
  const bool newer = fs::last_write_time(shared, error) > fs::last_write_time(own, error);
  if (is_file(shared) && (newer || !is_file(own))) return program_in_file(shared, folder);
  if (is_file(own)) return program_in_file(own, folder);
  return Status(Code::not_found,
                fmt::format("{} has not been built; run `cmake -B build && cmake --build build` "
                            "in {}",
                            source.filename().string(), folder.string()));
}

Result<Program> program_in_folder(const fs::path& folder) {
  if (const auto source = source_in(folder)) return program_of_source(*source);
  if (const auto built = folder / "build" / folder.filename(); is_file(built))
    return program_in_file(built, folder);
  std::vector<std::string> projects;
  for (const auto& entry : visible_entries(folder))
    if (source_in(entry)) projects.push_back(entry.filename());
  if (projects.size() == 1) return program_in_folder(folder / projects.front());
  if (projects.empty())
    return Status(Code::not_found,
                  fmt::format("{} contains no controller; name its folder or its program, or "
                              "create one with `shoal controller new`",
                              folder.string()));
  return Status(Code::not_found, fmt::format("{} contains several controllers; name one of: {}",
                                             folder.string(), fmt::join(projects, ", ")));
}

std::string stamp_of(const fs::path& file) {
  struct stat facts = {};
  if (stat(file.c_str(), &facts) != 0) return "";
  return fmt::format("{} {} {} {}.{} {:o}\n", file.string(), facts.st_ino, facts.st_size,
                     facts.st_mtim.tv_sec, facts.st_mtim.tv_nsec, facts.st_mode);
}

}  // namespace

Result<Program> find_program(const std::string& path) {
  std::error_code error;
  fs::path named = fs::absolute(path.empty() ? "." : path, error).lexically_normal();
  if (!named.has_filename()) named = named.parent_path();
  if (fs::is_directory(named, error)) return program_in_folder(named);
  if (is_file(named)) {
    if (named.extension() == ".cpp") return program_of_source(named);
    return program_in_file(named, folder_of_program(named));
  }
  for (const char* extension : {".py", ".cpp"})
    if (const fs::path source = named.string() + extension; is_file(source))
      return program_of_source(source);
  return Status(Code::not_found,
                fmt::format("{} does not exist; name the folder or the program of a controller",
                            named.string()));
}

std::string fingerprint(const Program& program) {
  std::string text = stamp_of(program.file);
  // A linker makes its output executable last.
  if (!program.file.ends_with(".py")) return access(program.file.c_str(), X_OK) == 0 ? text : "";
  if (text.empty()) return text;
  for (const auto& entry : visible_entries(fs::path(program.file).parent_path()))
    if (entry.extension() == ".py" || entry.extension() == ".capnp") text += stamp_of(entry);
  return text;
}

}  // namespace shoal::project
