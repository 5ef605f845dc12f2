// capnpc-shoal: reads a CodeGeneratorRequest (from capnp compile -o-) from its standard input and
// writes the C++ files of each schema file to the directory --out. Files whose content is the same
// are not written, so that a changed comment in one schema does not rebuild the others. If the
// schema contradicts the layout lock, nothing is written; new fields are added to the lock. Usage:
//
//   capnp compile -I. -o- schema/kinds/*.capnp |
//       capnpc-shoal --out=build/generated --lock=schema/layout.lock
//   capnp compile -I. -o- schema/messages/replica.capnp |
//       capnpc-shoal --out=build/generated --messages=storage/replica

#include <capnp/message.h>
#include <capnp/serialize.h>
#include <unistd.h>

#include <filesystem>
#include <fstream>
#include <iostream>

#include "schema/base/files.hpp"
#include "schema/compiler/emit.hpp"
#include "schema/compiler/lock.hpp"
#include "schema/compiler/names.hpp"
#include "schema/compiler/read.hpp"

namespace {

using namespace shoal;
using namespace shoal::schema::compiler;

// 512 MiB, much more than any schema needs.
constexpr uint64_t request_words_max = uint64_t{1} << 26;

struct Options {
  std::filesystem::path out;   // the directory of the generated files
  std::filesystem::path lock;  // empty: the layout is not checked
  std::string messages;        // the folder of the module; empty: the files describe API kinds
};

bool write_if_changed(const std::filesystem::path& path, const std::string& text) {
  if (std::filesystem::exists(path) && read_file(path) == text) return true;
  std::filesystem::create_directories(path.parent_path());
  std::ofstream out(path, std::ios::binary);
  out << text;
  return static_cast<bool>(out.flush());
}

int fail(const std::string& why) {
  std::cerr << "capnpc-shoal: " << why << "\n";
  return 1;
}

int check_layout(const std::filesystem::path& lock, const std::vector<FileModel>& files) {
  std::string current = lock_text(files);
  LockCheck check = check_lock(read_file(lock), current);
  for (const auto& failure : check.errors) fail(failure);
  if (!check.errors.empty()) return fail(lock.string() + " says so");
  // New fields are compatible. Their lines are added to the lock, and the author must commit it.
  if (check.grown && !write_if_changed(lock, current)) return fail("cannot write " + lock.string());
  return 0;
}

int generate_messages(const Options& options, capnp::schema::CodeGeneratorRequest::Reader request) {
  auto files = read_messages(request);
  if (!files.ok()) return fail(files.status().message());
  for (const MessageFile& file : *files) {
    if (std::filesystem::path(file.output).parent_path() != options.messages)
      return fail(file.path + ": change $Mail.folder to " + options.messages +
                  ", whose CMakeLists.txt lists the file");
    const std::string base = (options.out / file.output).string();
    if (!write_if_changed(base + ".hpp", emit_message_header(file)) ||
        !write_if_changed(base + ".cpp", emit_message_tables(file)))
      return fail("cannot write below " + options.out.string());
  }
  return 0;
}

int generate(const Options& options) {
  capnp::ReaderOptions limits;
  limits.traversalLimitInWords = request_words_max;
  capnp::StreamFdMessageReader message(STDIN_FILENO, limits);
  const auto request = message.getRoot<capnp::schema::CodeGeneratorRequest>();
  if (!options.messages.empty()) return generate_messages(options, request);
  auto files = read_request(request);
  if (!files.ok()) return fail(files.status().message());
  if (!options.lock.empty() && check_layout(options.lock, *files) != 0) return 1;
  for (const FileModel& file : *files) {
    std::string base = (options.out / stem(file.path)).string();
    if (!write_if_changed(base + ".hpp", emit_header(file)) ||
        !write_if_changed(base + ".cpp", emit_tables(file)))
      return fail("cannot write below " + options.out.string());
  }
  return 0;
}

Options read_options(int argc, char** argv) {
  Options options;
  for (std::string_view flag : std::vector<std::string_view>(argv + 1, argv + argc)) {
    if (flag.starts_with("--out=")) options.out = flag.substr(6);
    if (flag.starts_with("--lock=")) options.lock = flag.substr(7);
    if (flag.starts_with("--messages=")) options.messages = flag.substr(11);
  }
  return options;
}

}  // namespace

int main(int argc, char** argv) {
  Options options = read_options(argc, argv);
  if (options.out.empty())
    return fail(
        "usage: capnp compile -o- FILES | capnpc-shoal --out=FOLDER [--lock=FILE] "
        "[--messages=MODULE_FOLDER]");
  try {
    return generate(options);
  } catch (const kj::Exception& error) {
    return fail(std::string("the request cannot be read: ") + error.getDescription().cStr());
  } catch (const std::filesystem::filesystem_error& error) {
    return fail(error.what());
  }
}
