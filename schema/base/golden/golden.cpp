#include "schema/base/golden/golden.hpp"

#include <algorithm>
#include <cstdlib>
#include <filesystem>
#include <fstream>
#include <set>
#include <sstream>

#include "schema/base/files.hpp"

namespace shoal::golden {
namespace {

constexpr size_t shown_bytes_max = 1500;

// Returns the text from the start of the line that contains `position`.
std::string from_line(const std::string& text, size_t position) {
  const size_t start = position == 0 ? 0 : text.rfind('\n', position - 1) + 1;
  return text.substr(start, shown_bytes_max);
}

}  // namespace

std::string Block::body() const {
  std::string body;
  for (size_t i = 1; i < lines.size(); ++i) body += lines[i] + "\n";
  return body;
}

std::string replay(std::string_view text, const Run& run) {
  std::istringstream in{std::string(text)};
  std::string out;
  Block block;
  bool in_result = false;
  for (std::string line; std::getline(in, line);) {
    if (in_result && !line.empty()) continue;
    out += line + "\n";
    in_result = line == "----";
    if (in_result) {
      out += block.lines.empty() ? "this block has no command\n" : run(block);
      block = {};
    } else if (!line.empty() || !block.text.empty()) {
      block.text += line + "\n";
      if (!line.empty() && line[0] != '#') block.lines.push_back(line);
    }
  }
  return block.lines.empty() ? out : out + "----\n" + run(block);
}

std::string check_text(const std::string& path, const std::string& actual) {
  const std::string expected = read_file(path);
  if (actual == expected) return "";
  if (std::getenv("REWRITE")) return std::ofstream(path) << actual ? "" : "cannot write " + path;
  const auto differs = std::ranges::mismatch(expected, actual).in1;
  const auto position = static_cast<size_t>(differs - expected.begin());
  return path + ":" + std::to_string(1 + std::count(expected.begin(), differs, '\n')) +
         ": the result differs. If it is right, run the test with REWRITE=1.\n==== expected\n" +
         from_line(expected, position) + "\n==== actual\n" + from_line(actual, position) + "\n";
}

std::string check_file(const std::string& path, const Run& run) {
  const std::string actual = replay(read_file(path), run);
  if (actual.find("\n----\n") == actual.npos)
    return path + " is missing or has no block. Run the test in its source folder.\n";
  return check_text(path, actual);
}

std::string check_folder(const std::string& folder, const std::function<Run()>& start) {
  std::set<std::string> paths;
  std::error_code missing;
  for (const auto& file : std::filesystem::directory_iterator(folder, missing))
    if (file.path().extension() == ".txt") paths.insert(file.path());
  if (paths.empty()) return folder + " has no *.txt. Run the test in its source folder.\n";
  std::string failures;
  for (const std::string& path : paths) failures += check_file(path, start());
  return failures;
}

}  // namespace shoal::golden
