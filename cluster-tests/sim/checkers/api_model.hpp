#pragma once
// A second, much smaller implementation of the API for ConfigMaps with one label, which answers are
// judged by. It shares no code with the API server. Pure.

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "schema/base/ids.hpp"

namespace shoal::sim {

struct ApiObject {
  std::string name;
  Uid uid;
  Revision revision;  // metadata.resourceVersion
  std::string color;  // the label; empty: none
  std::map<std::string, std::string> data;
  bool operator==(const ApiObject&) const = default;
};

enum class ApiVerb : uint8_t { get, list, create, update, patch, remove, remove_collection };
std::string_view verb_name(ApiVerb verb);

struct ApiRequest {
  ApiVerb verb = ApiVerb::get;
  std::string namespace_;
  std::string name;  // empty: the collection
  // Create and update: the whole object. Patch: what is merged into it, without a color when empty.
  // Collections: only objects of this color, all when empty.
  std::string color;
  std::map<std::string, std::string> data;
  // Writes: refused unless the object is at this revision, or has this uid. 0 and empty: no matter.
  Revision expected;
  Uid expected_uid;
  bool dry_run = false;
  // Reads: nothing asks for the newest state, a revision for that or any later one, 0 for any.
  std::optional<Revision> at_least;
  // Lists: the state at this very revision; of its objects, those behind the name `after`.
  std::optional<Revision> exactly;
  size_t limit = 0;   // objects in the answer; 0: all
  std::string token;  // goes on with an earlier list, whose last object was `after`
  std::string after;
};

struct ApiAnswer {
  int status = 0;      // 0: none came
  std::string reason;  // of a Status, for example NotFound
  std::optional<ApiObject> object;
  std::vector<ApiObject> items;  // of a list
  Revision revision;             // of a list
  std::string token;             // of a list that goes on
};

// State of the request's namespace. The history contains namespaces, too: a namespace that is being
// deleted has the field `ending`.
enum class NamespaceState : uint8_t { missing, active, ending };
NamespaceState state_of_namespace(const std::optional<ApiObject>& namespace_);

// What the API must do with a write to one object, or a get, when the object is `before`.
struct ApiEffect {
  int status = 0;
  std::string reason;
  std::optional<ApiObject> after;
  bool writes = false;
};
ApiEffect effect_of(const ApiRequest& request, const std::optional<ApiObject>& before,
                    NamespaceState namespace_);

// The request did not happen and never will, or it has; false when nobody knows.
bool is_final(const ApiAnswer& answer);
bool is_read(ApiVerb verb);
// The newest revision that the answer shows to be committed.
Revision proved_by(const ApiAnswer& answer);
// The collection's request is about this object.
bool selects(const ApiRequest& request, const ApiObject& object);
// Equal but for the revision.
bool same_content(const ApiObject& a, const ApiObject& b);

std::string print(const ApiObject& object);
std::string print(const ApiRequest& request);
std::string print(const ApiAnswer& answer);

}  // namespace shoal::sim
