#include "node/replicated/messages/steps.hpp"

#include "node/base/message_json/message_json.hpp"
#include "schema/base/json/lookup.hpp"
#include "schema/base/json/writer.hpp"

namespace shoal::replicated {
namespace {

template <class... Requests>
bool is_one_of(const CephRequest& request) {
  return (std::holds_alternative<Requests>(request) || ...);
}

template <class T>
Result<CephResult> decode_as(const json::Value& output) {
  Result<T> result = node::message_from_json<T>(output);
  if (result.ok()) return CephResult(std::move(*result));
  return Status(Code::internal,
                "shoal-ceph has returned an invalid result: " + result.status().message());
}

}  // namespace

std::string step_name(const CephRequest& request) {
  return node::message_to_json(request).members().front().key;
}

std::string step_input(const CephRequest& request, const std::optional<CephAccess>& access) {
  json::Value input = access ? node::message_to_json(*access) : json::Value::object();
  const json::Value step = node::message_to_json(request);
  for (const json::Member& field : step.members().front().value.members())
    input.set(field.key, field.value);
  return json::print(input);
}

Result<CephResult> step_result(const CephRequest& request, const std::string& text) {
  const json::Value output = json::parse_or_null(text);
  if (!output.is_object())
    return Status(Code::unavailable, "shoal-ceph has taken too long, or was killed");
  if (output.find("error")) {
    SHOAL_ASSIGN(const auto failure, node::message_from_json<StepFailure>(output));
    return Status(failure.not_installed ? Code::not_found : Code::unavailable, failure.error);
  }

  if (is_one_of<RunMonitor, RunDisk, CheckMachine>(request)) return decode_as<DaemonState>(output);
  if (is_one_of<InspectMonitor>(request)) return decode_as<MonitorFacts>(output);
  if (is_one_of<WatchMonitor>(request)) return decode_as<MonitorDisk>(output);
  if (is_one_of<InspectDisk>(request)) return decode_as<DiskFacts>(output);
  if (is_one_of<CheckPool>(request)) return decode_as<PoolReport>(output);
  if (is_one_of<CreateImage, FenceWriter>(request)) return decode_as<VolumeKey>(output);
  return CephResult(NoResult());
}

}  // namespace shoal::replicated
