// `shoal controller new` creates the folder of a controller.

#include <fcntl.h>
#include <fmt/format.h>
#include <sys/stat.h>
#include <unistd.h>

#include <filesystem>
#include <random>

#include "schema/base/files.hpp"
#include "schema/base/json/writer.hpp"
#include "tools/cli/controller/controller_commands.hpp"
#include "tools/machines/local/processes.hpp"
#include "tools/sdk/project/templates/templates.hpp"

namespace shoal::cli {
namespace {

// Hidden files, such as .git, do not count.
bool has_no_files(const std::string& folder) {
  std::error_code error;
  for (std::filesystem::directory_iterator it(folder, error), end; !error && it != end;
       it.increment(error))
    if (!it->path().filename().string().starts_with('.')) return false;
  return !error;
}

Status create_project_file(const project::ProjectFile& file) {
  const mode_t mode = file.text.starts_with("#!") ? 0777 : 0666;
  const int fd = open(file.name.c_str(), O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, mode);
  if (fd < 0) return local::errno_status("cannot create " + file.name);
  const bool written = write(fd, file.text.data(), file.text.size()) == std::ssize(file.text);
  if (close(fd) == 0 && written) return {};
  unlink(file.name.c_str());
  return {Code::internal, "cannot write " + file.name + "; the disk may be full"};
}

// Creates all files or none.
Status create_project(const std::string& folder, const std::vector<project::ProjectFile>& files) {
  const bool created = mkdir(folder.c_str(), 0777) == 0;
  if (!created && errno != EEXIST) return local::errno_status("cannot create " + folder);
  if (!has_no_files(folder))
    return {Code::already_exists, folder + " exists already; choose another name, or remove it"};
  for (size_t done = 0; done < files.size(); ++done) {
    const Status status = create_project_file(files[done]);
    if (status.ok()) continue;
    for (size_t i = 0; i < done; ++i) unlink(files[i].name.c_str());
    if (created) rmdir(folder.c_str());
    return status;
  }
  return {};
}

std::string next_steps(const project::NewController& controller, bool builds_here) {
  std::string text = "\nNext:\n";
  if (controller.language == "cpp")
    text += builds_here ? "  cmake -B build && cmake --build build\n"
                        : fmt::format("  cmake -S {0} -B {0}/build && cmake --build {0}/build\n",
                                      controller.name);
  else
    text += "  python3 -m venv .venv && .venv/bin/pip install /usr/share/shoal/sdk/python\n";
  return text + fmt::format("  shoal controller test ./{0}\n  shoal controller run ./{0}\n",
                            controller.name);
}

Status run_controller_new(const Arguments& arguments) {
  if (arguments.words().size() != 1 || !arguments.rest().empty())
    return {Code::bad_request, "name one controller, such as website"};
  if (arguments.has("output") && !arguments.json())
    return {Code::bad_request, "the only format of --output is json"};
  std::random_device random;
  const project::NewController controller{arguments.words()[0], arguments.get("lang"),
                                          arguments.get("group"),
                                          uint64_t{random()} << 32 | random()};
  SHOAL_ASSIGN(auto files, project::files_of(controller));
  for (auto& file : files) file.name = controller.name + "/" + file.name;
  const auto workspace = project::workspace_file();
  const bool new_workspace = controller.language == "cpp" && has_no_files(".");
  if (new_workspace) files.push_back(workspace);
  SHOAL_TRY(create_project(controller.name, files));

  const std::string kind = project::kind_of(controller.name);
  json::Array names;
  std::string text = fmt::format("Created a controller for the kind {}:\n", kind);
  for (const auto& file : files) {
    names.emplace_back(file.name);
    text += "  " + file.name + "\n";
  }
  const json::Value result =
      json::Members{{"name", controller.name}, {"kind", kind}, {"files", names}};
  print(arguments.json()
            ? json::print(result) + "\n"
            : text + next_steps(controller, read_file(workspace.name) == workspace.text));
  return {};
}

}  // namespace

Command controller_new_command() {
  return {
      "controller new",
      "NAME --lang cpp|python [--group DOMAIN] [-o json]",
      "Creates the folder of a controller",
      "The folder NAME contains a working controller to start from: its source file, the schema\n"
      "of its kind, a scenario for `shoal controller test`, a Dockerfile and a README. The kind\n"
      "is NAME in CamelCase. No file is overwritten.\n\n"
      "If the current folder is empty, it also gets a CMakeLists.txt for C++, so that you can\n"
      "build there as well as inside NAME.\n\n"
      "  shoal controller new website --lang python\n"
      "  shoal controller new edge-proxy --lang cpp --group acme.example\n",
      {{"lang", "LANGUAGE", "cpp or python"},
       {"group", "DOMAIN", "the API group of its kind", "example.com"},
       output_option()},
      run_controller_new};
}

}  // namespace shoal::cli
