#pragma once
// DraftBuilder turns the JSON of a decision into authorized writes, which are not admitted yet. It
// leaves out those that would obviously change nothing. Pure. Not for other modules.

#include <optional>
#include <set>
#include <string>
#include <vector>

#include "actors/controllers/decision/access.hpp"
#include "actors/controllers/decision/decision.hpp"

namespace shoal::decision {

// On a child that may be replaced: a hash of the configuration that was last applied.
inline constexpr const char* configuration_annotation = "controllers.shoal.dev/configuration";

struct Draft {
  RequestTarget target;
  api::Attributes wanted = {};  // empty if the write is too malformed to be a request
  std::string body = {};        // of the request; only for the audit log
  Status refused = {};          // if this is not ok, the rest is not set
  objects::Operation operation = {};
  objects::BoxPtr stored = nullptr;
  bool applied = false;  // the object has its managed fields already
  uint64_t hash = 0;     // of the configuration, if `applied`
  Bytes stored_body = {};
  // For the update of a child that may be replaced: the child as it would be created.
  schema::Box replacement = {};

  // Returns the entry of Memory::settled for this configuration and this body.
  uint64_t settled_with(const Bytes& encoded) const;
  std::string why() const;  // "create Deployment default/web"
};

// Writes that are committed together, or not at all.
struct Batch {
  std::vector<Draft> drafts;
  std::string why = {};
};

struct Drafts {
  std::vector<Batch> units;  // of an explicit plan
  // For Desired.
  Batch children;
  std::optional<Draft> primary;  // its finalizer, or else its status
  enum class Finalizer : uint8_t { unchanged, added, removed } finalizer = Finalizer::unchanged;
  std::string awaited;  // a child that is being replaced, and is still terminating
  // The result of the check of the decision's events.
  std::optional<Draft> events;
  std::vector<objects::Report> reports;
};

class DraftBuilder {
 public:
  // `access` and `known` must outlive this object. `known` is Memory::settled.
  DraftBuilder(const Access& access, WallTime now, const std::set<uint64_t>& known)
      : access_(access), now_(now), known_(known) {}

  // Fails if the decision as a whole is unusable.
  Result<Drafts> draft(const std::string& namespace_, const std::string& name,
                       const external::Decision& decision);

  // condition.cpp. Returns a write of the primary object's status, in which the condition
  // NAME.shoal.dev/Applied has this reason, or is absent if the reason is empty. It extends
  // `status`, and returns it as it is if there is nothing to change.
  std::optional<Draft> with_condition(std::optional<Draft> status, const std::string& reason,
                                      const std::string& message);

  const RequestTarget& primary() const { return primary_; }
  const std::string& primary_uid() const { return uid_; }  // empty: it does not exist
  std::set<uint64_t>& settled() { return settled_; }
  controllers::RecordedReads& reads() { return reads_; }

 private:
  struct Parsed {
    RequestTarget target;
    json::Value tree;
  };
  // draft_builder.cpp. A function that fills a draft leaves it without a kind if there is no write.
  Result<json::Value> parse_json(std::string_view text);
  Result<Parsed> identify(json::Value tree);
  Status authorize(Draft& draft, api::Attributes wanted, std::string_view body);
  Status load(Draft& draft);
  Status apply(Draft& draft, json::Value& configuration, std::string_view text,
               bool may_replace = false);
  Status replace(Draft& draft, std::string_view text);
  Status remove(Draft& draft, const json::Value& tree);
  Status operation(Draft& draft, const external::Operation& asked);
  Status plan(const std::vector<external::Unit>& units, Drafts& drafts);
  void events(const std::vector<external::Event>& events, Drafts& drafts);
  // desired.cpp
  Status desired(const external::Desired& desired, Drafts& drafts);
  Status child(Draft& draft, std::string_view text, std::set<std::string>& listed, Drafts& drafts);
  Status check_owner(const Draft& draft) const;
  Status prune(const std::set<std::string>& listed, Batch& batch);
  Status finalizer(Draft& draft, bool wanted);
  Status status(Draft& draft, std::string_view text);

  const Access& access_;
  const WallTime now_;
  const std::set<uint64_t>& known_;
  RequestTarget primary_;
  objects::BoxPtr object_;  // the primary object
  std::string uid_;
  bool terminating_ = false;
  std::vector<schema::KindPtr> child_kinds_;
  size_t work_bytes_ = 0;
  std::set<uint64_t> settled_;
  controllers::RecordedReads reads_;
};

// Whether the draft writes something or was refused.
inline bool matters(const Draft& draft) {
  return draft.operation.kind || !draft.refused.ok();
}

// admitted_write.cpp: admits one drafted write with the code of the API server.

// Also checks the permissions for changed owner references; `primary_uid` needs none. The caller of
// `context` is the controller's.
Result<api::PlannedWrite> admit_draft(const Access& access, api::WriteContext context,
                                      const Draft& draft, const std::string& primary_uid);

// For a draft with a replacement whose update is invalid. Returns the deletion of the child, or a
// draft that does not matter if the child can stay. Fails if the replacement would be refused too.
// Returns `refusal`, that of the update, if it does not come from the rules of the kind.
Result<Draft> draft_replacement(const Access& access, api::WriteContext context,
                                const Draft& update, const Status& refusal);

}  // namespace shoal::decision
