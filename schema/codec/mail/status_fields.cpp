#include "schema/codec/mail/mail.capnp.hpp"

namespace shoal::mail {

StatusFields to_fields(const Status& status) {
  StatusFields fields{status.code(), status.message()};
  if (status.has_details()) fields.details = status.details();
  return fields;
}

Status from_fields(StatusFields fields, Status& status) {
  status = fields.details
               ? Status(fields.code, std::move(fields.message), std::move(*fields.details))
               : Status(fields.code, std::move(fields.message));
  return {};
}

}  // namespace shoal::mail
