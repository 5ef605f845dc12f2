#include "tools/operations/push/upload.hpp"

#include <fmt/format.h>

#include <charconv>

#include "schema/kinds/images/image_constants.hpp"

namespace shoal::push {
namespace {

constexpr int upload_rounds_max = 8;
constexpr Duration progress_gap = 2s;

}  // namespace

Result<uint64_t> Upload::put(const oci::Blob& blob, uint64_t offset, std::string_view bytes) const {
  const std::string url = images::blob_url(namespace_, blob.digest, blob.size, offset);
  SHOAL_ASSIGN(const std::string answer, api_.send("PUT", url, std::string(bytes)));
  uint64_t present = 0;
  if (std::from_chars(answer.data(), answer.data() + answer.size(), present).ec != std::errc())
    return Status(Code::internal, "the server's answer to an upload is not a number");
  return present;
}

Status Upload::send_piece(Pending& pending, uint64_t offset, std::string_view piece) {
  // If the node has fewer bytes than the offset, another node has taken over. The next round starts
  // again.
  if (pending.present < offset || pending.present >= offset + piece.size()) return {};
  piece.remove_prefix(pending.present - offset);
  SHOAL_ASSIGN(pending.present, put(pending.blob, pending.present, piece));
  sent_bytes_ += piece.size();
  if (api_.clock->mono() - last_report_ < progress_gap) return {};
  last_report_ = api_.clock->mono();
  api_.say(fmt::format("  sent {} of {}", images::size_text(sent_bytes_),
                       images::size_text(goal_bytes_)));
  return {};
}

Status Upload::send_all(std::vector<Pending> missing) {
  goal_bytes_ = sent_bytes_;
  for (const Pending& each : missing) goal_bytes_ += each.blob.size - each.present;
  last_report_ = api_.clock->mono();
  std::map<size_t, Pending*> layers;
  std::vector<size_t> positions;
  for (Pending& each : missing) {
    if (const auto at = contents_.positions.find(each.blob.digest);
        at != contents_.positions.end()) {
      layers[positions.emplace_back(at->second)] = &each;
      continue;
    }
    const std::string_view text = contents_.texts.at(each.blob.digest);
    for (size_t offset = 0; offset < text.size(); offset += images::chunk_bytes_max)
      SHOAL_TRY(send_piece(each, offset, text.substr(offset, images::chunk_bytes_max)));
  }
  return archive_.read(positions, images::chunk_bytes_max,
                       [&](size_t position, uint64_t offset, std::string_view piece) {
                         return send_piece(*layers.at(position), offset, piece);
                       });
}

Status Upload::send(const std::set<oci::Blob>& blobs) {
  for (int round = 0; round < upload_rounds_max; ++round) {
    std::vector<Pending> missing;
    for (const oci::Blob& blob : blobs) {
      SHOAL_ASSIGN(const uint64_t present, put(blob, 0, ""));
      if (present < blob.size) missing.push_back({blob, present});
    }
    if (missing.empty()) return {};
    SHOAL_TRY(send_all(std::move(missing)));
  }
  return {Code::unavailable,
          "the upload does not end, because its requests keep reaching different nodes. Use a "
          "kubeconfig that names one node or the API address"};
}

}  // namespace shoal::push
