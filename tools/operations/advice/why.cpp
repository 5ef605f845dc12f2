#include "tools/operations/advice/why.hpp"
#include "schema/base/json/writer.hpp"
#include "schema/base/text.hpp"
#include "schema/kinds/core/core.hpp"
#include "schema/kinds/discovery/discovery.hpp"
#include "schema/kinds/storage/storage.hpp"
#include "tools/operations/advice/why_parts.hpp"

namespace shoal::advice {
namespace {

using objects::View;

constexpr size_t listed_nodes_max = 20;

struct DiagnosedKind {
  const schema::Kind* kind;
  Diagnosis (*diagnose)(const View& view, const schema::Box& object);
};

template <class T>
DiagnosedKind diagnosed() {
  return {&View::kind_of<T>(), [](const View& view, const schema::Box& object) {
            return first_cause(view, object.as<T>());
          }};
}

std::vector<DiagnosedKind> diagnosed_kinds() {
  return {diagnosed<core::Pod>(),           diagnosed<apps::Deployment>(),
          diagnosed<apps::StatefulSet>(),   diagnosed<apps::DaemonSet>(),
          diagnosed<batch::Job>(),          diagnosed<core::PersistentVolumeClaim>(),
          diagnosed<core::Service>(),       diagnosed<networking::Ingress>(),
          diagnosed<external::Controller>()};
}

// Returns the messages of the holds that are in effect (docs/reference/quarantine.md). The text
// before the first colon identifies a hold, and its latest Event tells whether it has ended.
std::vector<std::string> holds_in(const View& view, const std::string& namespace_) {
  std::map<std::string, objects::Typed<core::Event>> latest;
  for (const auto& event : view.list<core::Event>(namespace_)) {
    if (event->involvedObject.kind != "Namespace") continue;
    auto& last = latest[event->message.substr(0, event->message.find(':'))];
    if (event.revision >= last.revision) last = event;
  }
  std::vector<std::string> messages;
  for (const auto& [hold, event] : latest)
    if (event->reason == objects::quarantined_condition) messages.push_back(event->message);
  return messages;
}

// Messages can contain the output of containers, which must not control the user's terminal.
std::string printable_line(std::string text) {
  std::ranges::replace_if(text, [](unsigned char c) { return c < ' ' || c == 0x7f; }, ' ');
  return text.substr(0, text.find_last_not_of(' ') + 1) + "\n";
}

std::string nodes_text(const std::vector<scheduler::NodeReasons>& nodes) {
  std::string text = nodes.empty() ? "" : "Nodes:\n";
  std::map<std::string, size_t> others;
  for (size_t i = 0; i < nodes.size(); ++i) {
    const auto& node = nodes[i];
    std::string reasons = fmt::format("{}", fmt::join(node.reasons, ", "));
    if (i >= listed_nodes_max)
      ++others[reasons];
    else
      text += printable_line("  " + node.node + ": " + reasons +
                             (node.detail.empty() ? "" : " (" + node.detail + ")"));
  }
  for (const auto& [reasons, count] : others)
    text += printable_line(fmt::format("  {} more: {}", count, reasons));
  return text;
}

json::Array json_texts(const std::vector<std::string>& texts) {
  return json::Array(texts.begin(), texts.end());
}

}  // namespace

Result<const schema::Kind*> diagnosed_kind(std::string name) {
  const std::string wanted = to_lower(name.substr(0, name.find('.')));
  for (const auto& [kind, diagnose] : diagnosed_kinds())
    if (wanted == kind->plural || wanted == to_lower(kind->kind) ||
        std::ranges::count(kind->short_names, wanted) > 0)
      return kind;
  return Status(Code::bad_request,
                "cannot explain \"" + name +
                    "\"; use pod, deployment, statefulset, daemonset, job, pvc, "
                    "service, ingress, controller, or a kind that a controller reconciles");
}

std::vector<const schema::Kind*> related_kinds(const schema::Kind& kind) {
  if (!kind.namespaced) return {};
  const auto *events = &View::kind_of<core::Event>(), *services = &View::kind_of<core::Service>(),
             *slices = &View::kind_of<discovery::EndpointSlice>();
  if (&kind == services) return {events, slices};
  if (&kind == &View::kind_of<networking::Ingress>())
    return {events, services, slices, &View::kind_of<networking::IngressClass>()};
  std::vector related{&View::kind_of<core::Pod>(), events,
                      &View::kind_of<core::PersistentVolumeClaim>(),
                      &View::kind_of<storage::StorageClass>()};
  if (&kind == &View::kind_of<apps::Deployment>())
    related.push_back(&View::kind_of<apps::ReplicaSet>());
  std::erase(related, &kind);
  return related;
}

Result<Diagnosis> diagnose(const View& view, const schema::Kind& kind,
                           const std::string& namespace_, const std::string& name) {
  const auto object = view.get(kind, namespace_, name);
  for (const auto& row : diagnosed_kinds()) {
    if (!object || row.kind != &kind) continue;
    auto diagnosis = row.diagnose(view, *object);
    if (diagnosis.cause == no_problem)
      diagnosis = why_controller_fails(view, kind.api_version, kind.kind, namespace_, name)
                      .value_or(diagnosis);
    diagnosis = found_in(to_lower(kind.kind) + "/" + name, std::move(diagnosis));
    std::erase(diagnosis.details, "");
    if (diagnosis.cause != no_problem)
      for (auto& hold : holds_in(view, namespace_)) diagnosis.details.push_back(std::move(hold));
    return diagnosis;
  }
  if (!kind.namespaced)
    return Status(Code::not_found, fmt::format("{} \"{}\" not found", kind.plural, name));
  return Status(Code::not_found,
                fmt::format("{} \"{}\" not found in namespace \"{}\"; choose another one with -n",
                            kind.plural, name, namespace_));
}

std::string last_event(const View& view, const meta::ObjectMeta& about, std::string_view reason,
                       const std::string& container, std::string_view prefix) {
  objects::Typed<core::Event> last;
  for (const auto& event : view.list<core::Event>(about.namespace_)) {
    if (event->involvedObject.uid != about.uid || event->reason != reason) continue;
    if (!container.empty() && !event->involvedObject.fieldPath.ends_with("{" + container + "}"))
      continue;
    if (event->message.starts_with(prefix) && event.revision >= last.revision) last = event;
  }
  return last ? last->message : "";
}

Diagnosis why_terminating(const meta::ObjectMeta& metadata) {
  if (metadata.finalizers.empty())
    return {"Terminating",
            "it is being deleted",
            {"Wait for its grace period to end. If it stays, check that its node is ready."}};
  return {
      "Terminating",
      fmt::format("its deletion waits for the finalizer {}", fmt::join(metadata.finalizers, ", ")),
      {"Check the controller that is responsible for the finalizer."}};
}

std::string to_text(const Diagnosis& diagnosis) {
  std::string text = printable_line(diagnosis.path.front() + ": " + diagnosis.summary);
  for (const auto& detail : diagnosis.details) text += printable_line("  " + detail);
  if (diagnosis.path.size() > 1)
    text += printable_line("  Found in " + diagnosis.path.back() + ".");
  text += nodes_text(diagnosis.nodes);
  if (!diagnosis.fixes.empty()) text += "To fix it:\n";
  for (const auto& fix : diagnosis.fixes) text += printable_line("  " + fix);
  return text;
}

std::string to_json(const Diagnosis& diagnosis) {
  json::Array nodes;
  for (const auto& node : diagnosis.nodes)
    nodes.push_back(json::Members{
        {"name", node.node}, {"reasons", json_texts(node.reasons)}, {"detail", node.detail}});
  return json::print(json::Members{{"healthy", diagnosis.cause == no_problem},
                                   {"cause", diagnosis.cause},
                                   {"summary", diagnosis.summary},
                                   {"path", json_texts(diagnosis.path)},
                                   {"details", json_texts(diagnosis.details)},
                                   {"nodes", nodes},
                                   {"fixes", json_texts(diagnosis.fixes)}}) +
         "\n";
}

}  // namespace shoal::advice
