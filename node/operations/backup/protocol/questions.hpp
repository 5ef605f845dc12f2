#pragma once
// The questions that a job asks its node and that a node asks its broker, and small functions on
// the structs of schema/messages/backup_orders.capnp. The parser accepts any text. Pure.

#include <variant>

#include "actors/cluster/backup/rules/settings.hpp"
#include "node/base/message_json/message_json.hpp"
#include "node/operations/backup/protocol/backup_orders.capnp.hpp"

namespace shoal::backup {

// For one repository, so only the node of that volume can fill the list. The oldest are cut.
inline constexpr size_t snapshots_listed_max = 1000;
inline constexpr size_t snapshot_id_digits = 16;
// The daily check reads one of this many parts of a repository's data.
inline constexpr int64_t check_parts = 30;

struct Question {
  // The alternatives are in the order of Topic.
  std::variant<OrderRequest, ActivityReport, FileRequest, ResultReport> body;
  std::optional<Ticket> ticket;  // see QuestionHead
};

std::string print_question(const Question& question);
// The error is bad_request. A worker may have forged the result in a report, so its lists and texts
// are cut, and its error is made safe for terminals.
Result<Question> parse_question(std::string_view text);

// Whether the ticket is about the pushed images of a node, and not about a volume.
inline bool is_for_images(const Ticket& ticket) {
  return ticket.volume.empty();
}

// Returns the bucket of an order, without credentials.
inline Bucket bucket_of(const Order& order) {
  return {.endpoint = order.endpoint,
          .name = order.bucket,
          .prefix = order.prefix,
          .ca_pem = order.ca_pem};
}

// A restore fills this folder, and renames its content when that is complete.
inline std::string staging_folder(const std::string& work) {
  return work + "/restore";
}

}  // namespace shoal::backup
