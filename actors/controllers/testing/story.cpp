#include "actors/controllers/testing/story.hpp"

#include <algorithm>
#include <sstream>

#include "actors/controllers/framework/admit.hpp"
#include "actors/controllers/testing/notation.hpp"
#include "schema/base/golden/golden.hpp"

namespace shoal::controllers::testing {
namespace {

std::vector<std::string> words_of(const std::string& line) {
  std::istringstream in(line);
  std::vector<std::string> out;
  for (std::string word; in >> word;) out.push_back(word);
  return out;
}

}  // namespace

std::string StoryRunner::run(const std::string& block, const Questions& questions) {
  std::istringstream lines(block);
  std::string command, body;
  for (std::string line; std::getline(lines, line);) {
    if (command.empty() && (line.empty() || line.starts_with("#"))) continue;
    (command.empty() ? command : body) += line + (command.empty() ? "" : "\n");
  }
  Words words = words_of(command);
  if (words.empty()) return "no command\n";
  std::string verb = words.front();
  words.erase(words.begin());
  if (questions.contains(verb)) return questions.at(verb)(world_.model().view(), words);
  if (verb == "given") return given(body);
  if (verb == "reconcile" || verb == "step") return reconcile(std::move(words), verb == "step");
  if (verb == "patch" || verb == "status") return patch(words, body, verb == "status");
  if (verb == "delete" || verb == "drop") {
    words.insert(words.begin(), verb);
    return remove(words);
  }
  if (verb == "show") return show(words);
  if (verb == "count") return count(words);
  words.insert(words.begin(), verb);
  return control(words);
}

std::string failed_stories(const std::string& folder, std::span<const ControllerRow> rows,
                           const Questions& questions) {
  return golden::check_folder(folder, [&] {
    return [&, runner = std::make_shared<StoryRunner>(rows)](const golden::Block& block) {
      return runner->run(block.text, questions);
    };
  });
}

}  // namespace shoal::controllers::testing
