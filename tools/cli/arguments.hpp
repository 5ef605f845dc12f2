#pragma once
// Parses the options of a command and prints them as help. All option parsing of shoal is done
// here.

#include <map>
#include <string>
#include <vector>

#include "schema/base/result.hpp"

namespace shoal::cli {

struct Option {
  std::string name;   // "nodes", or "output,o" with a short form
  std::string value;  // the name of the value in the help text, such as "N"; empty for a switch
  std::string help;
  std::string otherwise = "";  // the default value
  bool repeated = false;       // may be given several times; see Arguments::all()
};

class Arguments {
 public:
  // Words after "--" are returned by rest() without being parsed. The error is bad_request and says
  // what is wrong.
  static Result<Arguments> parse(const std::vector<Option>& options,
                                 const std::vector<std::string>& words);

  bool has(const std::string& name) const { return values_.count(name) > 0; }
  std::string get(const std::string& name) const;
  std::vector<std::string> all(const std::string& name) const;  // of a repeated option
  Result<int> number(const std::string& name) const;
  Result<int64_t> seconds(const std::string& name) const;  // of 90s, 1h30m or 7d
  bool json() const { return has("json") || get("output") == "json"; }
  const std::vector<std::string>& words() const { return words_; }
  const std::vector<std::string>& rest() const { return rest_; }
  // For a command that gives another meaning to one of the shared options.
  Arguments without(const std::string& name) const {
    Arguments others = *this;
    others.values_.erase(name);
    return others;
  }

 private:
  std::map<std::string, std::string> values_;
  std::map<std::string, std::vector<std::string>> repeated_;
  std::vector<std::string> words_;
  std::vector<std::string> rest_;
};

// Returns a setting of a configuration file of shoald, or `otherwise` if the file lacks it.
Result<std::string> read_setting(const std::string& path, const std::string& name,
                                 const std::string& otherwise);

std::string options_help(const std::vector<Option>& options);

}  // namespace shoal::cli
