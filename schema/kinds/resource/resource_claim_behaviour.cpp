#include "schema/cel/check.hpp"
#include "schema/cel/declared_type.hpp"
#include "schema/kinds/common/cells.hpp"
#include "schema/kinds/common/rules_of.hpp"
#include "schema/kinds/resource/device_checks.hpp"
#include "schema/kinds/resource/resource.hpp"
#include "schema/model/walk/validate.hpp"

namespace shoal {
namespace {

template <class Request>
void default_device_count(Request& request) {
  if (request.allocationMode.empty()) request.allocationMode = "ExactCount";
  if (request.allocationMode == "ExactCount" && request.count == 0) request.count = 1;
}

template <class Request>
void validate_device_count(const Request& request, const std::string& path, FieldErrors& errors) {
  const bool all = request.allocationMode == "All";
  if (all ? request.count != 0 : request.count < 0 && request.allocationMode == "ExactCount")
    errors.push_back(schema::invalid(
        path + ".count", std::to_string(request.count),
        all ? "must not be specified when allocationMode is 'All'" : "must be greater than zero"));
}

void validate_device_selector(const resource::DeviceSelector& selector, const std::string& path,
                              FieldErrors& errors) {
  constexpr size_t expression_bytes_max = 10 << 10;
  using Type = cel::DeclaredType;
  static const Type device =
      Type::object_of({{"driver", Type::Kind::text},
                       {"allowMultipleAllocations", Type::Kind::boolean},
                       {"attributes capacity", Type::map_of(Type::map_of({}))}});
  const cel::Declaration variables[] = {{"device", &device}};
  if (!selector.cel) return errors.push_back(schema::required(path + ".cel"));
  const std::string& text = selector.cel->expression;
  const std::string place = path + ".cel.expression";
  if (text.size() > expression_bytes_max)
    return errors.push_back(schema::too_long(place, expression_bytes_max));
  const auto parsed = cel::Expression::parse(text);
  const std::string wrong =
      parsed.ok() ? cel::check(*parsed, variables) : parsed.status().message();
  if (!wrong.empty())
    add_invalid(errors, place, text, {"compilation failed: " + wrong});
  else if (!cel::check(*parsed, variables, cel::ExpectedType::boolean).empty())
    add_invalid(errors, place, text,
                {"must evaluate to bool or the unknown type, not " +
                 cel::type_of_result(*parsed, variables)});
}

// An allocation can be set or cleared, but not changed. A deleted claim gets no new users.
void validate_allocation(const schema::Box& next, const schema::Box& old, FieldErrors& errors) {
  const auto& claim = next.as<resource::ResourceClaim>();
  const auto& allocation = claim.status.allocation;
  const auto& before = old.as<resource::ResourceClaim>().status;
  if (!allocation) return;
  const auto is_new = [&](const auto& user) {
    return std::ranges::count(before.reservedFor, user) == 0;
  };
  if (!claim.metadata.deletionTimestamp.is_zero() &&
      std::ranges::any_of(claim.status.reservedFor, is_new))
    errors.push_back(
        schema::forbidden("status.reservedFor",
                          "new entries may not be added while `deallocationRequested` or "
                          "`deletionTimestamp` are set"));
  if (before.allocation) {
    std::erase_if(errors,  // it cannot change, so its content does not matter
                  [](const Cause& cause) { return cause.field.starts_with("status.allocation."); });
    if (allocation != before.allocation)
      errors.push_back(
          schema::invalid("status.allocation", "null", "field cannot be modified once set"));
    return;
  }
  const RequestNames names(claim.spec.devices);
  const auto& [results, config] = allocation->devices;
  for (size_t i = 0; i < results.size(); ++i)
    names.validate(results[i].request,
                   item_path("status.allocation.devices", "results", i) + ".request", errors);
  names.validate_each(config, "status.allocation.devices.config", errors);
}

void prepare_claim_status(schema::Box& next, const schema::Box& old, WallTime) {
  drop_released_devices(next.as<resource::ResourceClaim>().status,
                        old.as<resource::ResourceClaim>().status);
}

constexpr ObjectPart resource_claim_parts[] = {{"status", prepare_claim_status, nullptr}};

void write_claim_state(const schema::Box& object, const AgeFormatter& ages, json::Writer& out) {
  const auto& claim = object.as<resource::ResourceClaim>();
  std::vector<std::string> words;
  if (!claim.metadata.deletionTimestamp.is_zero()) words.emplace_back("deleted");
  if (!claim.status.allocation && words.empty()) words.emplace_back("pending");
  if (claim.status.allocation) words.emplace_back("allocated");
  if (!claim.status.reservedFor.empty()) words.emplace_back("reserved");
  out.text(joined(words));
}

const schema::Rules resource_claim_rules[] = {
    rules_of<resource::ExactDeviceRequest, default_device_count<resource::ExactDeviceRequest>,
             validate_device_count<resource::ExactDeviceRequest>>(),
    rules_of<resource::DeviceSubRequest, default_device_count<resource::DeviceSubRequest>,
             validate_device_count<resource::DeviceSubRequest>>(),
    rules_of<resource::DeviceSelector, nullptr, validate_device_selector>()};
const Cell resource_claim_cells[] = {{"State", write_claim_state}};

}  // namespace

const Behaviour resource::ResourceClaim::behaviour{.rules = resource_claim_rules,
                                                   .validate_status = validate_allocation,
                                                   .parts = resource_claim_parts,
                                                   .cells = resource_claim_cells};

}  // namespace shoal
