#include "tools/sdk/cpp/runtime/reviews.hpp"

#include <set>
#include <stdexcept>

#include "actors/controllers/external/external.capnp.hpp"
#include "actors/controllers/sdk/set_fields.hpp"
#include "schema/base/json/lookup.hpp"
#include "schema/base/json/writer.hpp"
#include "schema/model/descriptor/box.hpp"
#include "schema/model/descriptor/copy.hpp"

namespace shoal::sdk {
namespace {

schema::Box reviewed_object(const std::string& text, const schema::Kind& kind) {
  schema::Box object(*kind.structure);
  read_fields(text, *kind.structure, object.get());
  return object;
}

}  // namespace

std::string Reviews::mismatch(const Controller& controller) const {
  const schema::Kind& primary = *controller.primary;
  for (const schema::Kind* kind : primaries_)
    if (kind != &primary || controller.definition.empty())
      return "conversions, defaults and validation are for the primary kind, which the program "
             "must define";
  const auto definition = json::parse_or_null(controller.definition);
  std::set<std::string> missing;
  for (const auto& each : json::list_at(definition, {"spec", "versions"}))
    missing.insert(std::string(primary.group) + "/" + json::text_at(each, "name"));
  missing.erase(std::string(primary.api_version));
  for (const Version& each : versions_)
    if (each.kind->kind != primary.kind || !missing.erase(std::string(each.kind->api_version)))
      return "each conversion must be for another version of the primary kind";
  if (missing.empty()) return "";
  return *missing.begin() + " has no conversion; call program.reviews.convert()";
}

external::Description Reviews::added_to(external::Description description) const {
  description.sets_defaults = bool(defaults_);
  description.validates = bool(validate_);
  return description;
}

const Reviews::Version& Reviews::version(const std::string& api_version) const {
  for (const Version& each : versions_)
    if (each.kind->api_version == api_version) return each;
  throw std::runtime_error("the program has no conversion for " + api_version);
}

std::string Reviews::converted(const std::string& text, const std::string& api_version) const {
  const schema::Kind& primary = *primaries_.front();
  const auto source = json::parse_or_null(text);
  const std::string from = json::text_at(source, "apiVersion");
  const schema::Kind* kind = from == primary.api_version ? &primary : version(from).kind;
  schema::Box object = reviewed_object(text, *kind);
  const auto step = [&](const Convert& function, const schema::Kind& to) {
    schema::Box next(*to.structure);
    // The metadata is the first member in each version.
    schema::copy_field(*to.structure->find("metadata"), object.get(), next.get());
    function(object.get(), next.get());
    object = std::move(next);
    kind = &to;
  };
  if (kind != &primary) step(version(from).to_primary, primary);
  if (api_version != primary.api_version)
    step(version(api_version).from_primary, *version(api_version).kind);
  auto result = json::parse_or_null(set_fields(*kind, object.get()));
  if (!source.find("status")) result.erase("status");
  return json::print(result);
}

void Reviews::call(const external::Review& review, external::Reviewed& out) const {
  using Task = external::ReviewTask;
  if (review.task == Task::convert && !versions_.empty()) {
    for (const auto& text : review.objects) {
      try {
        out.objects.push_back(converted(text, review.api_version));
      } catch (const std::exception& error) {
        out.objects.push_back(
            json::print(json::Members{{"failure", json::repair_utf8(error.what())}}));
      }
    }
  } else if (review.task == Task::set_defaults && defaults_) {
    schema::Box object = reviewed_object(review.objects.at(0), *primaries_.front());
    out.objects.push_back(set_fields(*primaries_.front(), object.get()));
    defaults_(object.get());
    out.objects.push_back(set_fields(*primaries_.front(), object.get()));
  } else if (review.task == Task::validate && validate_) {
    std::vector<schema::Box> objects;
    for (const auto& text : review.objects)
      objects.push_back(reviewed_object(text, *primaries_.front()));
    out.problems = validate_(objects.at(0).get(), objects.size() > 1 ? objects[1].get() : nullptr);
  } else {
    out.error = "the program lacks a function that its CustomResourceDefinition needs";
  }
}

external::Reviewed Reviews::answer(const external::Review& review) const {
  external::Reviewed out{.id = review.id};
  try {
    call(review, out);
  } catch (const std::exception& error) {
    return {.id = review.id, .error = std::string("exception: ") + error.what()};
  } catch (...) {
    return {.id = review.id, .error = "the function has thrown an exception"};
  }
  return out;
}

}  // namespace shoal::sdk
