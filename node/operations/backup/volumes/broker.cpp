#include "node/operations/backup/volumes/broker.hpp"

#include <cmath>

#include "actors/cluster/context/request_quota.hpp"
#include "actors/net/tls/token.hpp"
#include "node/operations/backup/stored_objects.hpp"
#include "node/operations/backup/volumes/volume_backups.capnp.hpp"
#include "schema/base/json/lookup.hpp"
#include "schema/base/json/writer.hpp"
#include "schema/base/metrics/metrics.hpp"
#include "schema/base/random.hpp"
#include "schema/base/sha256.hpp"
#include "schema/base/text.hpp"

namespace shoal::backup {
namespace {

// Under way for one worker, so it can fill only its own places. No answer waits for a pod or for
// the bucket.
constexpr size_t questions_max = 8;
// In one order. Those who may push images can fill both lists. Further images are saved, but are
// shown as unsaved. Further lost blobs get an order when earlier ones are restored or deleted.
constexpr size_t marks_max = 4096, blobs_max = 512;
// The pauses after a repository could not be searched for lost blobs, and after it was.
constexpr Duration search_retry = 1min, search_again = 24h;

}  // namespace

Result<Situation> Broker::situation_of(const std::string& node) const {
  const objects::View view = setup_.view();
  SHOAL_ASSIGN(const auto settings, read_backup_settings(view));
  const auto key = StoredObjects(view).key;
  if (!settings.bucket || !key || !key->data.contains(public_key_entry))
    return Status(Code::not_found, "the cluster has no bucket or no recovery key");
  const std::string series =
      std::to_string(view.snapshot().cluster_epoch().value) + *key->data.get(public_key_entry);
  return Situation{view,     node,   node == setup_.writer.node,
                   settings, series, unix_seconds(setup_.writer.clock->wall())};
}

Result<std::string> Broker::answer(const std::string& node, std::string_view text) {
  SHOAL_ASSIGN(const Situation situation, situation_of(node));
  const json::Value question = json::parse_or_null(text);
  const Ticket ticket = ticket_in(json::at(question, "ticket"));
  const std::string topic = json::text_at(question, "ask");
  if (topic == "url")
    return grant(situation, ticket,
                 {json::text_at(question, "method"), json::text_at(question, "path"),
                  json::text_at(question, "page")});
  // A backup that cannot be recorded would be repeated until it has displaced the older ones.
  if (!setup_.has_leader()) return Status(Code::unavailable, "the cluster has no leader");
  if (topic == "order")
    return next_order(situation, ticket.restores, busy_in(json::at(question, "busy")));
  if (topic == "activity") {
    SHOAL_ASSIGN(auto writes, record_activity(situation, ticket, json::text_at(question, "doing")));
    std::ignore = write(situation.view, std::move(writes));  // the next question repeats it
    return std::string();
  }
  if (topic != "report") return Status(Code::bad_request, "the broker does not know this question");
  const OrderResult result = result_in(json::at(question, "result"));
  if (situation.is_self && ticket.restores && ticket.volume.empty())
    search_at_[ticket.repository] =
        setup_.writer.clock->mono() + (result.error.empty() ? search_again : search_retry);
  SHOAL_TRY(write(situation.view, record_result(situation, ticket, result)));
  return std::string();
}

Result<std::string> Broker::next_order(const Situation& situation, bool restores,
                                       const Busy& busy) {
  Dispatch next = restores ? next_restore(situation, busy)
                           : next_backup(situation,
                                         situation.is_self ? held_images(situation.view)
                                                           : std::vector<std::string>(),
                                         to_hex(entropy()) + to_hex(entropy()), busy);
  std::vector<objects::Operation> writes;
  if (next.write) writes.push_back(std::move(*next.write));
  const Status written = write(situation.view, std::move(writes));
  if (!next.order) SHOAL_TRY(written);
  if (!next.order && restores && situation.is_self && std::ranges::count(busy.volumes, "") == 0)
    next.order = next_image_restore(situation);
  if (!next.order) return std::string();
  const Repository repository =
      find_repository(situation.view, next.order->ticket.repository).value();
  next.order->password =
      to_hex(hmac_sha256(setup_.key, "restic " + repository.id + " " + repository.salt));
  return json::print(json_of(*next.order));
}

std::vector<std::string> Broker::held_images(const objects::View& view) const {
  const auto is_here = [this](const auto& blob) { return setup_.images->store().has(blob); };
  std::vector<std::string> marks;
  for (const auto& image : view.list<images::PushedImage>(""))
    if (marks.size() < marks_max && std::ranges::count(image->status.nodes, setup_.writer.node) &&
        std::ranges::all_of(images::blobs_of(view, *image), is_here))
      marks.push_back(mark_of(image->metadata));
  return marks;
}

// A blob is named by its digest, so it cannot be outdated, and is restored without a request.
std::optional<Order> Broker::next_image_restore(const Situation& situation) {
  const auto& store = setup_.images->store();
  std::vector<std::string> lost;
  for (const auto& image : situation.view.list<images::PushedImage>("")) {
    const auto& status = image->status;
    if (!status.nodes.empty() ||
        !std::ranges::count(status.problems, situation.node, &images::ImageProblem::node))
      continue;
    for (const auto& blob : images::blobs_of(situation.view, *image))
      if (lost.size() < blobs_max && !store.has(blob))
        lost.push_back(store.path(blob).substr(setup_.images->setup().folder.size() + 1));
  }
  if (std::exchange(lost_blobs_, lost) != lost) search_at_.clear();
  if (lost.empty()) return std::nullopt;
  auto repositories = all_repositories(situation.view);
  std::ranges::sort(repositories, std::greater(), &Repository::rank);
  for (const auto& repository : repositories) {
    if (!repository.claim.empty() || setup_.writer.clock->mono() < search_at_[repository.id])
      continue;
    Order order = order_for(situation, repository);
    order.ticket.restores = true;
    order.files = lost;
    return order;
  }
  return std::nullopt;
}

// Only a later view shows whether a write has succeeded, so this succeeds only without operations.
Status Broker::write(const objects::View& view, std::vector<objects::Operation> operations) const {
  if (operations.empty()) return {};
  objects::Plan plan;
  auto& unit = plan.units.emplace_back();
  unit.operations = std::move(operations);
  unit.why = "record the backups of a volume";
  SHOAL_TRY(node::Writer(std::string(writer_name), setup_.writer).write(view, plan));
  return {Code::unavailable, "the write about the backup is not yet committed"};
}

cluster::WorkerService broker_service(std::shared_ptr<Broker> broker, BlockingPool& pool) {
  const cluster::RequestQuota quota(questions_max);
  return [broker, &pool, quota](const cluster::Member& from, RemoteMessage request) {
    if (!quota.admit(from.name, request)) return;
    const auto mail = from_remote<BrokerMail>(request);
    if (!mail.ok()) return request.reply.answer(mail.status());
    const auto job = [broker, node = from.name, m = std::get<AskBroker>(*mail)] {
      const auto text = broker->answer(node, m.question);
      if (!text.ok()) return m.reply.answer(text.status());
      m.reply.answer(BrokerAnswer{*text});
    };
    // Each worker has one queue in the pool, with at most questions_max entries.
    if (const Status posted = pool.post({"worker-backups", "broker/" + from.name}, job);
        !posted.ok())
      request.reply.answer(posted);
  };
}

void measure_volume_backups(metrics::Registry& metrics, std::function<objects::View()> view,
                            const Clock& clock) {
  const auto read = [view, &clock](const metrics::Registry::Emit& emit) {
    const auto settings = read_backup_settings(view());
    if (!settings.ok() || !settings->bucket) return;
    const int64_t now_s = unix_seconds(clock.wall());
    for (const auto& each : coverage_of_claims(view(), settings->bucket->location())) {
      const auto name = split_at(each.claim, '/');
      if (!each.excluded)
        emit({name[0], name[1]},
             each.best ? double(std::abs(now_s - each.best->good_s)) : INFINITY);
    }
  };
  metrics.gauges_read("shoal_volume_backup_age_seconds",
                      "Age of the last good backup of a claim, if a bucket is set; +Inf: none",
                      {"namespace", "persistentvolumeclaim"}, read);
}

}  // namespace shoal::backup
