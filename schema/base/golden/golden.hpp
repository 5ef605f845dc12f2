#pragma once
// Runs golden files: tests that are written as text, in testdata/ beside their source.
//
//   # A comment.
//   commands and their input, in any number of lines
//   ----
//   the expected result, up to the next empty line
//
// A test supplies the function that runs a block of commands. With REWRITE=1 in the environment,
// the actual results are written to the file, and the diff is what gets reviewed.
//
// The check functions return an empty string for success, and otherwise a message that names the
// file and its first wrong line: EXPECT_EQ(golden::check_stories<Story>("testdata"), "").

#include <functional>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

namespace shoal::golden {

// The input before a line "----".
struct Block {
  std::string text;                // as written, with comments; each line ends with a newline
  std::vector<std::string> lines;  // without empty lines and lines that begin with #; never empty

  const std::string& command() const { return lines.front(); }
  std::string body() const;  // the lines after the command, each with its newline
};

// Returns the result of a block. Each of its lines must end with a newline, and none may be empty.
using Run = std::function<std::string(const Block&)>;

// Returns the text of a golden file with the actual results in place of the expected ones.
std::string replay(std::string_view text, const Run& run);

// Compares a whole file with a text, for generated files that have no blocks.
std::string check_text(const std::string& path, const std::string& actual);
// Runs one file. A file that is missing or has no block fails.
std::string check_file(const std::string& path, const Run& run);
// Runs each *.txt of a folder with a function that `start` creates for it. An empty folder fails.
std::string check_folder(const std::string& folder, const std::function<Run()>& start);

// Runs each *.txt of a folder with a new Story, whose function run() takes a Block.
template <class Story>
std::string check_stories(const std::string& folder) {
  return check_folder(folder, [] {
    return [story = std::make_shared<Story>()](const Block& block) { return story->run(block); };
  });
}

}  // namespace shoal::golden
