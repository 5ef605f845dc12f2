#include "actors/api/rest/call.capnp.hpp"

namespace shoal::api {

ResponseFormatFields to_fields(const ResponseFormat& format) {
  return {format.media, format.as, format.version == meta_v1beta1};
}

Status from_fields(ResponseFormatFields fields, ResponseFormat& format) {
  format = {fields.media, fields.as, fields.beta ? meta_v1beta1 : meta_v1};
  return {};
}

WriteStepFields to_fields(const std::shared_ptr<WriteStep>& step) {
  return {step->call()};
}

Status from_fields(WriteStepFields fields, std::shared_ptr<WriteStep>& step) {
  step = std::make_shared<WriteStep>(std::move(fields.call));
  return {};
}

}  // namespace shoal::api
