#pragma once
// Router keeps visible_set() current for all workers that follow one replica. It reads each change
// once, and finds the workers that it concerns in indexes. A worker that applies the results of
// open() and take() in order has the visible set of view() at the time of the last one. Pure.

#include "actors/feed/rules/catalog.hpp"
#include "actors/feed/rules/peer_index.hpp"
#include "actors/feed/rules/transfer.hpp"
#include "storage/objects/local_replica.hpp"

namespace shoal::feed {

// A session is closed if more changed objects than this wait for its worker to fetch them.
inline constexpr size_t unsent_keys_max = 65536;

class Router {
 public:
  explicit Router(objects::View view);

  const objects::View& view() const { return view_; }
  // Moves to the newest view. Returns the workers that have changes or have lost their session.
  // After an error, which means that changes are missing, the Router must not be used any more.
  Result<std::set<NodeName>> advance(const objects::LocalReplica& replica);

  // Replaces the session of a worker, which the link has authenticated. Its rights come from its
  // record in view(). Returns the objects whose fingerprints are not among `held`.
  Result<Transfer> open(const cluster::Member& worker, std::vector<uint64_t> held);
  void close(const NodeName& worker);
  bool is_open(const NodeName& worker) const { return sessions_.contains(worker); }
  size_t sessions() const { return sessions_.size(); }

  // Returns the keys of the pods that a budget has begun to affect since the last call, each with a
  // message for its owner. A new session reports its pods again.
  std::vector<std::pair<std::string, std::string>> take_budget_warnings() {
    return std::exchange(budget_warnings_, {});
  }

  // These need an open session.
  bool has_changes(const NodeName& worker) const { return !sessions_.at(worker).unsent.empty(); }
  Transfer take(const NodeName& worker);

 private:
  struct Session {
    cluster::Member member;
    std::vector<NodeName> nodes;
    // By source: the key of an object, the name of a node, or a group_source().
    std::map<std::string, Grant> grants;
    std::map<std::string, References> references;  // by group_source()
    PodSet peers;
    std::set<std::string> ignored_policies;  // the first beyond the budget, in each namespace
    std::set<std::string> unsent;            // keys whose objects may differ on the worker
    std::map<NodeName, NodeEpoch> epochs;
    bool knows_pod_range = false;
  };
  Result<std::set<std::string>> changed_keys(const objects::LocalReplica& replica,
                                             Revision through) const;
  void route_object(const std::string& key, bool is_shared);
  void route_grants(const std::set<std::string>& keys);
  void check_member(const std::string& key);
  void update_group(const NodeName& worker, const std::string& source);
  void set_grant(const NodeName& worker, const std::string& source, Grant grant);
  void mark(const NodeName& worker, const std::string& key);
  void mark_granted(const NodeName& worker, const std::string& key);
  void update_peers(const NodeName& worker, const std::vector<size_t>& changed_pods);
  bool gets_whole(const NodeName& worker, const std::string& key) const;
  store::ObjectPtr form_for(const NodeName& worker, const std::string& key) const;
  BatchEnd end_for(Session& session) const;

  objects::View view_;
  objects::Quarantine quarantine_;
  Catalog catalog_;
  PeerIndex peers_;
  std::map<NodeName, Session> sessions_;
  Relation by_node_, by_source_, by_key_, by_namespace_;  // to workers
  Relation by_input_;                                     // to the sources of grants
  std::set<NodeName> concerned_;                          // workers that the current step affects
  std::set<NodeName> outdated_peers_;  // workers whose peers the current step has changed
  std::vector<std::pair<std::string, std::string>> budget_warnings_;
};

}  // namespace shoal::feed
