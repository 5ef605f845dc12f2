#pragma once
// The inputs of a write besides the request and the state, and the results of planning it.

#include <memory>
#include <string>
#include <vector>

#include "actors/api/access/auth/caller.hpp"
#include "schema/base/json/value.hpp"
#include "schema/base/random.hpp"
#include "schema/base/time.hpp"
#include "schema/kinds/core/pod_runtime.hpp"
#include "schema/model/descriptor/box.hpp"
#include "storage/log/transaction.hpp"

namespace shoal::webhook {
class WebhookCalls;
}

namespace shoal::api {

class AuditTrail;
struct Tokens;

// The client under whose name metadata.managedFields records the changes.
struct FieldOwner {
  std::string name;         // empty: the managed fields of the object are stored as they are
  std::string subresource;  // through which the object itself is changed, such as scale
  // Lists that the request contains although they are empty, see schema::FieldReport.
  std::vector<std::string> empty_lists = {};
};

// The names of admission plugins that do not run; null: all run.
using DisabledPlugins = std::shared_ptr<const std::vector<std::string>>;

// One context is used for all attempts to plan the same write.
struct WriteContext {
  Caller caller;
  FieldOwner manager = {};
  WallTime now{};
  Seed seed = 0;             // for uids and generated names
  bool dry_run = false;      // the transaction will not be proposed
  json::Value options = {};  // of the request, such as fieldManager; without their type
  // The answers of webhooks. If some are missing, planning fails, and this object holds the pending
  // reviews. If this is null, no webhook sees the write.
  std::shared_ptr<webhook::WebhookCalls> webhook_calls = nullptr;
  std::shared_ptr<const Tokens> tokens = nullptr;  // null: none are issued or accepted
  DisabledPlugins disabled_plugins = nullptr;
  shoal::Duration not_ready_toleration = std::chrono::minutes(5);
  shoal::Duration unreachable_toleration = std::chrono::minutes(5);
  // Set for requests of clients. They may grant only permissions that the caller has. The control
  // plane may grant everything.
  bool by_client = false;
  // Clients get warnings about the fields of pods that this runtime does not support.
  PodRuntime pod_runtime = PodRuntime::none;
  std::shared_ptr<AuditTrail> audit = nullptr;  // receives annotations; null: not audited
  // For a TokenReview: what other issuers say about the token; null: they were not asked.
  std::shared_ptr<const TokenAnswer> external_token = nullptr;
};

struct PlannedWrite {
  // `unchanged`: the stored object already is as requested, and the transaction is empty. Otherwise
  // the transaction contains one write and its preconditions.
  bool unchanged = false;
  log::Transaction transaction;
  // The object for the response. Its resourceVersion is the old one until the outcome is known.
  schema::Box object;
  bool removed = false;  // the object is deleted, not only marked for deletion
  bool created = false;  // by a request that could also have changed an existing object
  std::vector<std::string> warnings;
};

}  // namespace shoal::api
