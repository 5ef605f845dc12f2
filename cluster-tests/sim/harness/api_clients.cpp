#include "cluster-tests/sim/harness/api_clients.hpp"

#include <algorithm>

#include "cluster-tests/sim/harness/api_wire.hpp"
#include "storage/store/key.hpp"

namespace shoal::sim {
namespace {

constexpr Duration retry_time_max = 2ms;  // half of all requests follow the last answer at once
constexpr Duration namespace_again = 100ms;
constexpr std::string_view namespaces[] = {"east", "west", "north"};
constexpr std::string_view short_lived = "north";  // is deleted and created repeatedly
constexpr Duration namespace_lifetime_max = 8s;
constexpr std::string_view colors[] = {"red", "blue"};
constexpr uint64_t values = 3;  // few, so that some writes change nothing

template <size_t n>
std::string one_of(const std::string_view (&choices)[n], Random& random) {
  return std::string(choices[random.below(n)]);
}

bool is_followed(const std::string& key) {
  return key.starts_with(store::key_prefix("", "configmaps")) ||
         key.starts_with(store::key_prefix("", "namespaces"));
}

}  // namespace

struct ApiClients::Client {
  Random random;
  std::map<std::string, ApiObject> seen;  // the last answer about each object, by key
  std::optional<ApiRequest> next;         // the next page of a list
  Revision listed;                        // the revision of the last list
};

ApiClients::ApiClients(SimCluster& cluster, ApiClientsOptions options)
    : cluster_(cluster), options_(options), random_(cluster.random().next()) {
  cluster_.on_committed(
      [this](const raft::Entry& entry, const store::Applied& applied) { note(entry, applied); });
}

ApiClients::~ApiClients() {
  running_ = false;
  for (size_t i = 0; i < cluster_.size(); ++i) cluster_.node(i).end();
}

// The log names the user of each transaction, and the user names the request.
void ApiClients::note(const raft::Entry& entry, const store::Applied& applied) {
  const bool followed = std::any_of(applied.changes.begin(), applied.changes.end(),
                                    [](const auto& change) { return is_followed(change.key()); });
  if (!followed) return;
  std::map<Revision, uint64_t> authors;  // by the last revision of a transaction
  const auto decoded = log::decode_entry(entry.data);
  for (size_t i = 0; decoded.ok() && i < applied.outcomes.size(); ++i) {
    const auto& [origin, sequence, outcome, repeated, remembered] = applied.outcomes[i];
    if (repeated || !outcome.committed() || outcome.first > outcome.last) continue;
    auto transaction = log::decode_transaction(decoded->transactions[i]);
    if (transaction.ok()) authors[outcome.last] = id_of_user(transaction->user);
  }
  for (const auto& change : applied.changes) {
    if (!is_followed(change.key())) continue;
    const auto author = authors.lower_bound(change.revision);
    history_.changed(change.key(), {change.revision, object_of(change.after, cache_),
                                    author == authors.end() ? 0 : author->second});
  }
}

void ApiClients::start() {
  for (const auto namespace_ : namespaces) make_namespace(std::string(namespace_));
  delete_namespace();
  for (size_t i = 0; i < options_.clients; ++i) {
    clients_.push_back(std::make_unique<Client>(Client{Random(random_.next()), {}}));
    think(*clients_.back());
  }
}

// Retries until the namespace exists. The clients do not wait for it.
void ApiClients::make_namespace(const std::string& name) {
  if (!running_ || history_.at(store::namespace_key(name), cluster_.replicas().last())) return;
  if (SimNode* node = any_node(cluster_, random_))
    send_request(cluster_, *node, create_namespace(name), [](const http::Response&) {});
  cluster_.loop().after(namespace_again, [this, name] { make_namespace(name); });
}

// Deletes the namespace repeatedly, and with it its objects.
void ApiClients::delete_namespace() {
  if (!running_) return;
  const std::string name(short_lived);
  const auto& namespace_ = history_.at(store::namespace_key(name), cluster_.replicas().last());
  if (SimNode* node = any_node(cluster_, random_); node && namespace_)
    send_request(cluster_, *node, plain_request("DELETE", "/api/v1/namespaces/" + name),
                 [](const http::Response&) {});
  if (!namespace_) make_namespace(name);
  cluster_.loop().after(
      Duration(static_cast<int64_t>(random_.below(namespace_lifetime_max.count()) + 1)),
      [this] { delete_namespace(); });
}

void ApiClients::think(Client& client) {
  if (!running_) return;
  const auto most = client.random.below(2) ? retry_time_max : options_.think_max;
  cluster_.loop().after(Duration(static_cast<int64_t>(client.random.below(most.count()) + 1)),
                        [this, &client] { act(client); });
}

void ApiClients::act(Client& client) {
  if (!running_) return;
  SimNode* node = any_node(cluster_, client.random);
  if (!node) return think(client);
  ask(*node, next_request(client), [this, &client](const ApiCall& call) {
    remember(client, call);
    think(client);
  });
}

ApiRequest ApiClients::next_request(Client& client) {
  static constexpr ApiVerb verbs[] = {
      ApiVerb::get,    ApiVerb::get,    ApiVerb::get,    ApiVerb::list,   ApiVerb::list,
      ApiVerb::list,   ApiVerb::create, ApiVerb::create, ApiVerb::create, ApiVerb::update,
      ApiVerb::update, ApiVerb::update, ApiVerb::patch,  ApiVerb::patch,  ApiVerb::patch,
      ApiVerb::patch,  ApiVerb::patch,  ApiVerb::patch,  ApiVerb::remove, ApiVerb::remove};
  auto& random = client.random;
  auto next = std::exchange(client.next, std::nullopt);
  if (next) return *next;
  ApiRequest request;
  request.verb = verbs[random.below(std::size(verbs))];
  if (request.verb == ApiVerb::list && random.below(10) == 0)
    request.verb = ApiVerb::remove_collection;
  request.namespace_ = one_of(namespaces, random);
  request.name = "map-" + std::to_string(random.below(options_.names));
  if (random.below(3) == 0) request.color = one_of(colors, random);
  is_read(request.verb) ? choose_state(client, request) : choose_change(client, request);
  return request;
}

// Half of all reads ask for the newest state.
void ApiClients::choose_state(Client& client, ApiRequest& request) {
  auto& random = client.random;
  const bool list = request.verb == ApiVerb::list;
  if (list && random.below(3) == 0) request.limit = 1 + random.below(options_.names);
  const auto random_bits = random.below(8);
  if (random_bits == 0) request.at_least = Revision{};
  if (random_bits == 1) request.at_least = client.listed;
  if (random_bits == 2 && list && client.listed) request.exactly = client.listed;
  if (request.at_least == Revision{}) request.limit = 0;  // such a list is not paged
}

void ApiClients::choose_change(Client& client, ApiRequest& request) {
  auto& random = client.random;
  request.dry_run = random.below(12) == 0;
  request.data["k" + std::to_string(random.below(2))] = std::to_string(random.below(values));
  // The version that this client read last, which may be outdated.
  auto seen = client.seen.find(request.namespace_ + "/" + request.name);
  if (seen == client.seen.end() || request.verb == ApiVerb::create) return;
  if (random.below(3) == 0) request.expected = seen->second.revision;
  if (request.verb != ApiVerb::patch && random.below(5) == 0)
    request.expected_uid = seen->second.uid;
}

void ApiClients::remember(Client& client, const ApiCall& call) {
  const auto& request = call.request;
  const auto& answer = call.answer;
  if (answer.object && !request.dry_run)
    client.seen[request.namespace_ + "/" + request.name] = *answer.object;
  if (request.verb != ApiVerb::list || !answer.revision) return;
  client.listed = answer.revision;
  if (answer.token.empty() || answer.items.empty()) return;
  client.next = request;
  client.next->at_least.reset();
  client.next->exactly = answer.revision;
  client.next->token = answer.token;
  client.next->after = answer.items.back().name;
}

void ApiClients::ask(SimNode& node, ApiRequest request, Then then) {
  ApiCall call;
  call.id = next_id_++;
  call.request = std::move(request);
  call.node = node.name();
  call.asked = cluster_.loop().now();
  send_request(
      cluster_, node, to_http(call.request, call.id),
      [this, id = call.id](const http::Response& response) { finish(id, answer_of(response)); });
  under_way_.emplace(call.id, UnderWay{std::move(call), std::move(then)});
}

void ApiClients::finish(uint64_t id, ApiAnswer answer) {
  auto ended = under_way_.extract(id);
  if (!ended) return;
  auto& [call, then] = ended.mapped();
  call.answer = std::move(answer);
  call.answered = cluster_.loop().now();
  call.newest = cluster_.replicas().last();
  call.horizon = cluster_.replicas().horizon();
  cluster_.loop().trace(id ^ static_cast<uint64_t>(call.answer.status));
  if (call.answer.status != no_answer) ++answered_;
  acknowledged_ = std::max(acknowledged_, proved_by(call.answer));
  calls_.push_back(call);
  then(call);
}

void ApiClients::judge() {
  running_ = false;
  while (!under_way_.empty()) finish(under_way_.begin()->first, {});
  api_answers_explained(calls_, history_, cluster_.violations());
  namespaces_end_empty(history_, cluster_.violations());
}

}  // namespace shoal::sim
