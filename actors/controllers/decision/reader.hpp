#pragma once
// Reader serves the reads of one reconcile from one view. Each read is authorized and audited as
// the controller's service account. Objects are JSON, as the API serves them. Pure, except that it
// passes events to Scope::audit. Used by one thread at a time.

#include <map>
#include <memory>
#include <string>
#include <vector>

#include "actors/controllers/decision/scope.hpp"
#include "actors/controllers/external/external.capnp.hpp"
#include "actors/controllers/framework/recorded_reads.hpp"
#include "schema/base/random.hpp"

namespace shoal::decision {

// For one reconcile, including the primary object and its children.
struct ReadBounds {
  size_t reads_max = 10'000;
  size_t visited_max = 20'000;   // objects, including those that a selector rejects
  size_t bytes_max = 24u << 20;  // of JSON
};

struct PrimaryObject {
  // Empty: it does not exist, is not selected, or the controller may not get it.
  std::string object;
  std::vector<std::string> children;
  std::string uid;
  bool terminating = false;
  bool has_finalizer = false;  // Scope::finalizer(); actors may start only once this is stored
  bool deselected = false;     // it is reconciled only because of that finalizer
  std::vector<external::Kind> missing_kinds;  // see Scope::lacks()
};

class Reader {
 public:
  // `scope` must outlive the reader. `seed` is for the ids of audit events.
  Reader(const Scope& scope, objects::View view, Seed seed, ReadBounds bounds = {});
  ~Reader();

  // Reads the primary object (verb get) and the objects that it controls (verb list for each kind
  // of children). These reads are not recorded, because the kinds are watched anyway.
  Result<PrimaryObject> subject(const std::string& namespace_, const std::string& name);
  // Errors: Code::forbidden, Code::not_found for the kind, Code::bad_request, and Code::too_large
  // beyond a bound. An object that does not exist gives an empty list.
  Result<std::vector<std::string>> read(const external::Read& query);

  // If the result of one of these reads changes, the reconcile must be repeated.
  const controllers::RecordedReads& recorded() const;
  // The keys of all objects that were returned, and whether each has a controlling owner.
  const std::map<std::string, bool>& returned() const;
  const objects::View& view() const;

 private:
  struct State;
  std::unique_ptr<State> state_;
};

}  // namespace shoal::decision
