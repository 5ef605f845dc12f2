#pragma once
// A small model of the API for ConfigMaps with one label. The checkers compare the answers of the
// API server with it, so it shares no code with that server. Pure.

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "schema/base/ids.hpp"

namespace shoal::chaos {

struct ApiObject {
  std::string name;
  Uid uid;
  Revision revision;  // metadata.resourceVersion
  std::string color;  // the value of the label; empty if there is none
  std::map<std::string, std::string> data;
  bool operator==(const ApiObject&) const = default;
};

enum class ApiVerb : uint8_t { get, list, create, update, patch, remove, remove_collection };
std::string_view verb_name(ApiVerb verb);

struct ApiRequest {
  ApiVerb verb = ApiVerb::get;
  std::string namespace_;
  std::string name;  // empty for requests to the collection
  // The whole object for a create or an update, and the values to merge for a patch. For a
  // collection, `color` selects objects. An empty color means no change or no selector.
  std::string color;
  std::map<std::string, std::string> data;
  // Preconditions of a write on the revision and the uid. They are ignored if 0 or empty.
  Revision expected;
  Uid expected_uid;
  bool dry_run = false;
  // The oldest revision that a read accepts; 0 accepts any. Empty asks for the newest state.
  std::optional<Revision> at_least;
  // Makes a list return the state at exactly this revision.
  std::optional<Revision> exactly;
  size_t limit = 0;   // maximum number of objects; 0 for no limit
  std::string token;  // continues an earlier list, whose last object was `after`
  std::string after;
};

struct ApiAnswer {
  int status = 0;      // 0 if no answer arrived
  std::string reason;  // the reason of a Status, for example NotFound
  std::optional<ApiObject> object;
  std::vector<ApiObject> items;  // lists only
  Revision revision;             // lists only
  std::string token;             // the continue token of an incomplete list
};

// State of the request's namespace. The history contains namespaces, too: a namespace that is being
// deleted has the field `ending`.
enum class NamespaceState : uint8_t { missing, active, ending };
NamespaceState state_of_namespace(const std::optional<ApiObject>& namespace_);

// The required result of a get or a write of one object, given its state `before`.
struct ApiEffect {
  int status = 0;
  std::string reason;
  std::optional<ApiObject> after;
  bool writes = false;
};
ApiEffect effect_of(const ApiRequest& request, const std::optional<ApiObject>& before,
                    NamespaceState namespace_);

// Returns whether the answer says for certain if the request has taken effect.
bool is_final(const ApiAnswer& answer);
bool is_read(ApiVerb verb);
// Returns the newest revision that the answer proves to be committed.
Revision proved_by(const ApiAnswer& answer);
// Returns whether a request to a collection selects this object.
bool selects(const ApiRequest& request, const ApiObject& object);
// Returns whether the objects are equal except for their revisions.
bool same_content(const ApiObject& a, const ApiObject& b);

std::string print(const ApiObject& object);
std::string print(const ApiRequest& request);
std::string print(const ApiAnswer& answer);

}  // namespace shoal::chaos
