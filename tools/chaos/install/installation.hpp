#pragma once
// Installation says how to install the user's application in an empty cluster.

#include <string>
#include <vector>

#include "schema/base/json/value.hpp"
#include "schema/base/result.hpp"
#include "schema/base/time.hpp"

namespace shoal::chaos {

struct Installation {
  std::vector<std::string> manifests;  // the arguments of -f: files, folders, or - for stdin
  std::vector<std::string> images;     // the files of --image, as `docker save` writes them
  std::string setup;                   // the shell command of --setup; empty if there is none
  std::string namespace_ = "default";  // for objects that name none
  std::string game_day;     // the game day's file; it is skipped in a folder of manifests
  std::string folder;       // the folder in which relative paths begin
  int64_t nodes = 3;        // the size of the cluster
  Duration timeout = 5min;  // how long the application may take to become ready

  bool empty() const { return manifests.empty() && setup.empty(); }
};

// A run records its installation, without the content of the files. Missing fields get defaults.
json::Value installation_json(const Installation& installation);
Installation installation_from(const json::Value& recorded);

// Returns the objects in the order of the files, and those of a List one by one. As with kubectl, a
// folder contributes its files that end in .yaml, .yml or .json. Errors name the file. The code is
// `invalid` for any mistake, also for an image archive that cannot be read.
Result<json::Array> read_manifests(const Installation& installation);

}  // namespace shoal::chaos
