#pragma once
// For tests of requests: a log with one state machine, and functions that create requests from
// text. An earlier view represents a replica that is behind.

#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "actors/api/rest/apply_call.hpp"
#include "actors/api/rest/write_step.hpp"
#include "schema/kinds/kinds.hpp"
#include "storage/store/store.hpp"

namespace shoal::api::testing {

// Example: call("PATCH", "/api/v1/namespaces/default/configmaps/a"). `path` has no query.
inline Call call(std::string method, std::string_view path, std::string_view body = "",
                 Query query = {}) {
  Call made;
  made.target = parse_target(method, path, query);
  made.kind = find_kind(made.target.group, made.target.version, made.target.plural);
  made.content_type =
      method == "PATCH" ? "application/merge-patch+json" : std::string("application/json");
  made.method = std::move(method);
  made.query = std::move(query);
  made.body = Bytes::copy(body);
  made.caller = {"admin", "", {std::string(group_masters)}};
  return made;
}

class Log {
 public:
  std::shared_ptr<const Tokens> tokens;  // for all following requests

  // Opens the tests' origin and creates the namespace `default`.
  Log() {
    log::Transaction open;
    open.records.push_back(log::record::OriginOpen{"node/test", 1});
    (void)commit(std::move(open));
    write(call("POST", "/api/v1/namespaces", R"({"metadata":{"name":"default"}})"));
  }

  const store::Store& store() const { return store_; }
  // Applies the entries that another replica lacks.
  void bring_up(store::Store& replica) const {
    while (replica.applied() < store_.applied())
      replica.apply(replica.applied().next(), Term{1}, entries_[replica.applied().value]);
  }
  const std::shared_ptr<objects::Cache>& cache() const { return cache_; }
  objects::View view() const { return {store_.snapshot(), cache_}; }
  WriteContext context() {
    WriteContext made;
    made.now = wall_from_unix_ns(1'700'000'000'000'000'000);
    made.seed = ++seed_;
    made.tokens = tokens;
    return made;
  }

  store::Outcome commit(log::Transaction transaction) { return *propose(std::move(transaction)); }

  std::vector<Result<store::Outcome>> commit_all(std::vector<log::Transaction> transactions) {
    std::vector<Result<store::Outcome>> outcomes;
    for (auto& transaction : transactions) outcomes.push_back(propose(std::move(transaction)));
    return outcomes;
  }

  // Handles a request from start to end, on a replica that is up to date. `by_client`: with the
  // permissions of the caller.
  Answer write(Call request, bool by_client = false) {
    auto context = this->context();
    context.by_client = by_client;
    if (by_client) context.caller = request.caller;
    context.manager = field_manager(request);
    WriteStep step(std::move(request));
    step.views_are_current();
    while (true) {
      auto decision = step.plan(view(), context);
      if (auto* answer = std::get_if<Answer>(&decision)) return std::move(*answer);
      auto answer =
          step.finish(commit_all(std::move(std::get<std::vector<log::Transaction>>(decision))));
      if (answer) return std::move(*answer);
    }
  }

 private:
  // Refuses a transaction that cannot be encoded, as the outbox of a replica does.
  Result<store::Outcome> propose(log::Transaction transaction) {
    transaction.origin = {"node/test", 1};
    transaction.sequence = {sequence_ + 1};
    SHOAL_ASSIGN(const auto bytes, log::encode(transaction));
    ++sequence_;
    const auto entry = log::encode_entry(ClusterEpoch{1}, wall_from_unix_ns(1), {&bytes, 1});
    entries_.push_back(*entry);
    return store_.apply(store_.applied().next(), Term{1}, *entry).outcomes.front().outcome;
  }

  store::Store store_;
  std::vector<Bytes> entries_;
  std::shared_ptr<objects::Cache> cache_ = std::make_shared<objects::Cache>();
  uint64_t sequence_ = 0;
  uint64_t seed_ = 0;
};

}  // namespace shoal::api::testing
