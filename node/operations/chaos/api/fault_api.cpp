#include "node/operations/chaos/api/fault_api.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "actors/api/rest/print.hpp"
#include "actors/api/rest/write_step.hpp"
#include "actors/api/server/resolve.hpp"
#include "actors/api/writes/admission/admission.hpp"
#include "actors/chaos/faults/ledger.hpp"
#include "schema/base/ipv4.hpp"
#include "schema/base/random.hpp"
#include "schema/kinds/core/pod.hpp"
#include "schema/kinds/discovery/discovery.hpp"
#include "schema/model/walk/select.hpp"
#include "storage/objects/read_check.hpp"

namespace shoal::chaos {
namespace {

using api::Verb;
using cluster::FaultVerb;

constexpr Duration read_faults_deadline = 1s;
constexpr Duration change_faults_deadline = 3s;
// A paused node must not delay the faults of other nodes for long.
constexpr Duration name_check_deadline = 250ms;
constexpr size_t fault_body_bytes_max = 64 << 10;  // it is parsed on an I/O thread
constexpr size_t missing_nodes_named_max = 20;

// One request of a client.
struct FaultCall {
  void fail(const Status& status) const {
    api::Answer answer = api::status_answer(status, call.response_format);
    answer.warnings = warnings;
    done(std::move(answer));
  }
  void succeed(int status, std::string body) const {
    done({.status = status,
          .content_type = std::string(api::content_type(call.response_format, false)),
          .body = std::move(body),
          .warnings = warnings});
  }
  api::PrintOptions form() const {
    return {call.response_format, api::include_object(call.query), system_clock().wall()};
  }
  api::ResourceName resource() const { return api::resource_name(*call.kind); }

  FaultNodes nodes;
  api::Call call;
  std::function<void(api::Answer)> done;
  std::vector<std::string> warnings = {};
};
using FaultCallPtr = std::shared_ptr<FaultCall>;

// A lost link is `unavailable` too, but only the node itself says when to try again.
bool is_unanswered(const Status& status) {
  return status.code() == Code::timeout ||
         (status.code() == Code::unavailable && status.details().retry_after_s == 0);
}

void warn_of_missing_nodes(const FaultAnswers& answers, FaultCall& client) {
  size_t named = 0;
  for (const auto& [node, error] : answers.errors)
    if (named++ < missing_nodes_named_max)
      client.warnings.push_back(fmt::format("node {} did not answer: {}", node, error.message()));
  if (named > missing_nodes_named_max)
    client.warnings.push_back(
        fmt::format("{} more nodes did not answer", named - missing_nodes_named_max));
}

std::map<NodeName, Duration> every_node(const FaultNodes& nodes, Duration deadline) {
  std::map<NodeName, Duration> deadlines;
  for (const NodeName& name : nodes.names()) deadlines[name] = deadline;
  return deadlines;
}

// Errors of single fields get the form that kubectl prints as a list.
Status as_invalid(const FaultCall& client, const live::Fault& fault, const Status& status) {
  if (status.code() != Code::invalid || status.details().causes.empty()) return status;
  const auto& metadata = fault.metadata;
  return api::invalid(client.resource(),
                      metadata.name.empty() ? metadata.generateName : metadata.name,
                      status.details().causes);
}

std::set<std::string> remote_addresses(const live::FaultRemote& remote, const objects::View& view) {
  std::set<std::string> found;
  if (!remote.service.empty()) {
    for (const auto& slice : view.list<discovery::EndpointSlice>(remote.namespace_)) {
      const auto* owner = slice->metadata.labels.get("kubernetes.io/service-name");
      if (!owner || *owner != remote.service) continue;
      for (const auto& endpoint : slice->endpoints)
        found.insert(endpoint.addresses.begin(), endpoint.addresses.end());
    }
    return found;
  }
  const auto selector = schema::LabelSelector::parse(remote.pods);
  for (const auto& pod : view.list<core::Pod>(remote.namespace_)) {
    const bool has_ended = pod->status.phase == "Succeeded" || pod->status.phase == "Failed";
    if (!has_ended && (remote.pod.empty() || remote.pod == pod->metadata.name) && selector.ok() &&
        selector->matches(pod->metadata.labels))
      found.insert(pod->status.podIP);
  }
  return found;
}

// The pod's node cannot do this, because a worker does not know the pods of other nodes.
Status resolve_remote(live::FaultRemote& remote, const live::FaultPod& affected,
                      const objects::View& view) {
  if (remote.namespace_.empty()) remote.namespace_ = affected.namespace_;
  if (!remote.addresses.empty()) return {};
  const auto own = view.get<core::Pod>(affected.namespace_, affected.name);
  for (const std::string& address : remote_addresses(remote, view))
    if (parse_ipv4(address) && address != own->status.podIP) remote.addresses.push_back(address);
  if (remote.addresses.empty())
    return refuse_field("spec.remote", "it matches no other pod with an address in the namespace " +
                                           remote.namespace_);
  if (remote.addresses.size() <= live::fault_addresses_max) return {};
  return refuse_field("spec.remote",
                      fmt::format("it matches more than {} pods", live::fault_addresses_max));
}

// Sets all defaults, so that admission policies see the node and the peers.
Status complete_fault(live::Fault& fault, const objects::View& view,
                      std::vector<NodeName> members) {
  fault.status = {};
  SHOAL_TRY(live::default_and_validate(fault));
  const NodeName& node = fault.spec.node;
  Targets targets = targets_of(node, members, view);
  if (!fault.spec.pod && std::ranges::count(members, node) == 0)
    return refuse_field("spec.node", "there is no node " + node + "; see kubectl get peers");
  SHOAL_TRY(resolve_targets(fault.spec, targets));
  if (fault.spec.remote) SHOAL_TRY(resolve_remote(*fault.spec.remote, *fault.spec.pod, view));
  if (std::ranges::count(members, node) != 0) return {};
  return refuse_field("spec.pod", "the pod's node " + node + " is simulated or has left");
}

// Runs the steps of every creation, including admission policies. Webhooks are not asked.
Result<live::Fault> admit_fault(FaultCall& client, const api::ApiSetup& setup,
                                const api::WriteOptions& options) {
  const api::Call& call = client.call;
  if (call.body.size() > fault_body_bytes_max)
    return Status(Code::too_large,
                  fmt::format("a fault may have at most {} bytes", fault_bytes_max));
  SHOAL_ASSIGN(const auto media, api::body_media(call.content_type, true));
  SHOAL_ASSIGN(auto body, api::read_body(api::expected_body(call), media, call.body.view(),
                                         options.field_validation));
  client.warnings = std::move(body.warnings);
  const objects::View view = setup.view();
  const objects::ReadCheck reads;
  auto& fault = body.value.as<live::Fault>();
  const Status completed = complete_fault(fault, view, client.nodes.names());
  SHOAL_TRY(reads.status());
  SHOAL_TRY(as_invalid(client, fault, completed));
  const api::WriteContext context{.caller = call.caller,
                                  .now = system_clock().wall(),
                                  .seed = Seed::from_kernel(),
                                  .dry_run = options.dry_run,
                                  .disabled_plugins = setup.disabled_plugins,
                                  .by_client = true,
                                  .audit = call.audit};
  auto planned = api::plan_create(context, view, *call.kind, "", std::move(body.value));
  SHOAL_TRY(reads.status());
  SHOAL_TRY(planned);
  std::ranges::move(planned->warnings, std::back_inserter(client.warnings));
  return std::move(planned->object.as<live::Fault>());
}

void send_fault(const FaultCallPtr& client, const live::Fault& fault, bool dry_run) {
  const cluster::FaultRequest request{.verb = FaultVerb::create,
                                      .fault = fault_json(fault),
                                      .dry_run = dry_run,
                                      .user = client->call.caller.user};
  const auto answer = [client, fault](FaultAnswers answers) {
    if (!answers.faults.empty()) {
      live::Fault& created = answers.faults.front();
      if (!created.status.message.empty())
        client->warnings.push_back("the fault has failed: " + created.status.message);
      return client->succeed(
          201, api::print_object(*client->call.kind, schema::Box::of(std::move(created)),
                                 client->form()));
    }
    const Status& error = answers.errors[fault.spec.node];
    if (!error.ok() && !is_unanswered(error))
      return client->fail(as_invalid(*client, fault, error));
    client->fail(
        {Code::timeout, fmt::format("node {} has not confirmed the fault {}, but may inject it: {}",
                                    fault.spec.node, fault.metadata.name, error.message())});
  };
  ask_nodes(client->nodes, {{fault.spec.node, change_faults_deadline}}, request,
            AskUntil::all_answered, answer);
}

// The nodes are first asked for the name. That also shows whether the target answers: a paused node
// would otherwise inject the fault when it resumes, long after the client has given up.
Status create_fault(const FaultCallPtr& client, const api::ApiSetup& setup) {
  SHOAL_ASSIGN(const auto options, api::write_options(client->call.query));
  SHOAL_ASSIGN(const auto fault, admit_fault(*client, setup, options));
  std::map<NodeName, Duration> deadlines;
  for (const NodeName& name : nodes_that_reserve_names(client->nodes, fault.spec.node))
    deadlines[name] = name_check_deadline;
  deadlines[fault.spec.node] = change_faults_deadline;
  const auto proceed = [client, fault, dry_run = options.dry_run](const FaultAnswers& answers) {
    if (!answers.faults.empty())
      return client->fail(api::already_exists(client->resource(), fault.metadata.name));
    const auto missing = answers.errors.find(fault.spec.node);
    if (missing == answers.errors.end()) return send_fault(client, fault, dry_run);
    client->fail(
        {Code::unavailable, fmt::format("node {} did not answer, so nothing was injected: {}",
                                        fault.spec.node, missing->second.message())});
  };
  ask_nodes(client->nodes, deadlines, {.verb = FaultVerb::list, .name = fault.metadata.name},
            AskUntil::replica_has_found, proceed);
  return {};
}

void answer_one_fault(FaultCall& client, FaultAnswers answers) {
  const api::Call& call = client.call;
  if (answers.faults.empty()) {
    warn_of_missing_nodes(answers, client);
    if (answers.errors.empty() || call.target.verb == Verb::get)
      return client.fail(api::not_found(client.resource(), call.target.name));
    for (const auto& [node, error] : answers.errors) {
      if (error.code() != Code::conflict && error.code() != Code::internal) continue;
      client.warnings.clear();
      return client.fail(error);
    }
    return client.fail(
        {Code::unavailable,
         fmt::format("no node that has answered has the fault {}. If another one has "
                     "it, that node ends it at its deadline",
                     call.target.name)});
  }
  live::Fault& fault = answers.faults.front();
  if (answers.faults.size() > 1)
    client.warnings.push_back(
        fmt::format("node {} also reports a fault named {}; list the faults to see all",
                    answers.faults[1].spec.node, call.target.name));
  // Otherwise kubectl apply would report "unchanged", and inject nothing.
  if (call.target.verb == Verb::get && live::is_over(fault.status) &&
      call.response_format.as == api::As::object &&
      fault.metadata.annotations.contains("kubectl.kubernetes.io/last-applied-configuration"))
    client.warnings.push_back("the fault " + call.target.name +
                              " has ended; to inject it again, delete it first");
  client.succeed(200,
                 api::print_object(*call.kind, schema::Box::of(std::move(fault)), client.form()));
}

void answer_fault_list(FaultCall& client, FaultAnswers answers) {
  warn_of_missing_nodes(answers, client);
  std::vector<objects::BoxPtr> items;
  for (live::Fault& fault : answers.faults)
    items.push_back(std::make_shared<schema::Box>(schema::Box::of(std::move(fault))));
  client.succeed(200, api::print_list(*client.call.kind, items, {}, client.form()));
}

// Serves get, list, delete and deletecollection. The dry run of a deletion only reads.
Status find_faults(const FaultCallPtr& client) {
  const api::Call& call = client->call;
  cluster::FaultRequest request{
      .verb = FaultVerb::list, .name = call.target.name, .user = call.caller.user};
  if (api::is_write(call.target.verb)) {
    bool dry_run = false;
    SHOAL_ASSIGN(const auto removal, api::remove_options(call, dry_run));
    if (removal.resource_version || (removal.uid && request.name.empty()))
      return api::bad_request("the only precondition of faults is the uid of a single one");
    request.uid = removal.uid.value_or("");
    if (!dry_run) request.verb = request.name.empty() ? FaultVerb::end : FaultVerb::remove;
  }
  auto deadlines =
      every_node(client->nodes,
                 request.verb == FaultVerb::list ? read_faults_deadline : change_faults_deadline);
  if (call.target.verb == Verb::get || call.target.verb == Verb::remove) {
    ask_nodes(client->nodes, deadlines, request, AskUntil::replica_has_found,
              [client](FaultAnswers answers) { answer_one_fault(*client, std::move(answers)); });
    return {};
  }
  SHOAL_ASSIGN(const auto options, api::list_options(call.query, false));
  SHOAL_TRY(api::Filter::make(*call.kind, options));
  SHOAL_ASSIGN(const auto fields, schema::FieldSelector::parse(options.field_selector));
  if (const std::string* node = fields.required_value("spec.node"))
    std::erase_if(deadlines, [node](const auto& entry) { return entry.first != *node; });
  request.label_selector = options.label_selector;
  request.field_selector = options.field_selector;
  ask_nodes(client->nodes, deadlines, request, AskUntil::all_answered,
            [client](FaultAnswers answers) { answer_fault_list(*client, std::move(answers)); });
  return {};
}

Status serve_faults(const FaultCallPtr& client, const api::ApiSetup& setup,
                    std::string_view accept) {
  api::Call& call = client->call;
  const Verb verb = call.target.verb;
  // Discovery lists the verb patch all the same. Without it, kubectl would validate faults itself,
  // for which the user would need a permission to list CustomResourceDefinitions.
  if ((verb == Verb::update || verb == Verb::patch) && call.target.subresource.empty())
    return {Code::method_not_allowed,
            "a fault cannot be changed or applied on the server; delete it if it exists, and "
            "create it"};
  SHOAL_TRY(api::resolve(call, [&] { return setup.view(); }));
  SHOAL_TRY(api::negotiate(call, accept));
  return verb == Verb::create ? create_fault(client, setup) : find_faults(client);
}

}  // namespace

Targets targets_of(const NodeName& node, std::vector<NodeName> members, objects::View view) {
  std::erase(members, node);
  const auto find_pod = [view](const live::FaultPod& wanted) -> std::optional<Targets::Pod> {
    const auto pod = view.get<core::Pod>(wanted.namespace_, wanted.name);
    if (!pod) return std::nullopt;
    return Targets::Pod{pod->metadata.uid, pod->spec.nodeName};
  };
  return {std::move(members), find_pod};
}

void answer_faults(const FaultNodes& nodes, const api::ApiSetup& setup, api::Call call,
                   std::string_view accept, std::function<void(api::Answer)> done) {
  const auto client =
      std::make_shared<FaultCall>(FaultCall{nodes, std::move(call), std::move(done)});
  if (const Status served = serve_faults(client, setup, accept); !served.ok()) client->fail(served);
}

}  // namespace shoal::chaos
