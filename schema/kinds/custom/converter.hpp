#pragma once
// Converter: converts custom resources whose definition has a conversion webhook
// (spec.conversion.strategy: Webhook). Each request has a converter of its own.

#include <memory>

#include "schema/model/descriptor/box.hpp"

namespace shoal::custom {

class Converter {
 public:
  virtual ~Converter() = default;
  // Returns the object in the form of `to`, another version of its kind, or null if the form is not
  // known yet. The caller may then continue with any object, because its result is not used: the
  // webhook is asked, and the request is handled again.
  virtual std::shared_ptr<const schema::Box> convert(const schema::Box& object,
                                                     const schema::Kind& from,
                                                     const schema::Kind& to) = 0;
};

}  // namespace shoal::custom
