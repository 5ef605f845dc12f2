#include "node/runtime/cri/messages/pull_records.hpp"

#include <algorithm>

#include "node/runtime/logins.hpp"
#include "schema/base/text.hpp"
#include "schema/oci/digest.hpp"
#include "schema/oci/name.hpp"

namespace shoal::runtime::cri {
namespace {

constexpr std::string_view records_end = "end\n";

std::vector<std::string> names_of(const StoredImage& image) {
  std::vector<std::string> names = image.tags;
  names.insert(names.end(), image.digests.begin(), image.digests.end());
  return names;
}

// Returns true if in doubt. The runtime completes names, and drops "index." from one registry.
bool may_deliver(const std::string& pulled, const StoredImage& image) {
  const auto asked = oci::parse_name(pulled);
  const auto names = names_of(image);
  if (!asked.ok() || names.empty()) return true;
  return std::ranges::any_of(names, [&](const std::string& name) {
    const auto stored = oci::parse_name(name);
    return !stored.ok() ||
           (stored->last_segment() == asked->last_segment() &&
            (asked->registry.empty() || asked->registry.ends_with(stored->registry)));
  });
}

}  // namespace

Proofs proofs_of(const RegistryLogin& login, const std::string& namespace_uid) {
  if (login == RegistryLogin()) return {};
  const auto hash = [](const std::string& text) { return oci::hex_of(oci::digest_of(text)); };
  Proofs proofs{hash("login " + to_hex(login.username) + " " + login.password)};
  if (!namespace_uid.empty()) proofs.push_back(hash("namespace " + namespace_uid));
  return proofs;
}

PullRecords PullRecords::parse(std::string_view text, MonoTime deadline) {
  PullRecords records;
  bool damaged = !text.ends_with(records_end);
  for (const auto line : split_at(text, '\n')) {
    const auto words = split_at(line, ' ');
    if (words.size() == 2 && words[0] == "pulling")
      records.abandon_pull(records.begin_pull(std::string(words[1])), deadline);
    else if (words.size() >= 2 && (words[0] == "public" || words[0] == "private"))
      records.images_[std::string(words[1])] = {words[0] == "public",
                                                Proofs(words.begin() + 2, words.end())};
    else if (!line.empty() && line != trim(records_end))
      damaged = true;
  }
  if (damaged) records.abandon_pull(records.begin_pull(""), deadline);
  return records;
}

std::string PullRecords::print() const {
  std::string text;
  for (const auto& [pull, each] : unfinished_) text += "pulling " + each.name + "\n";
  for (const auto& [id, record] : images_) {
    text += (record.is_public ? "public " : "private ") + id;
    for (const std::string& proof : record.proofs) text += " " + proof;
    text += "\n";
  }
  return text.append(records_end);
}

bool PullRecords::is_public(const StoredImage& image) const {
  if (const auto record = images_.find(image.image.id); record != images_.end())
    return record->second.is_public;
  return std::ranges::none_of(
      unfinished_, [&](const auto& each) { return may_deliver(each.second.name, image); });
}

std::optional<Proofs> PullRecords::find_access(const StoredImage& image,
                                               const ImageRequest& request,
                                               const std::string& namespace_uid) const {
  const auto record = images_.find(image.image.id);
  if (record == images_.end()) return std::nullopt;
  std::vector<RegistryLogin> logins = request.logins;
  for (const std::string& name : names_of(image))
    for (const RegistryLogin& login : logins_for(request.keyring, name)) logins.push_back(login);
  const Proofs& known = record->second.proofs;
  for (const RegistryLogin& login : logins) {
    Proofs proofs = proofs_of(login, namespace_uid);
    if (std::ranges::find_first_of(proofs, known) == proofs.end()) continue;
    // No registry has accepted a login that has only its namespace in common with the record.
    if (std::ranges::count(known, proofs.front()) == 0) proofs.erase(proofs.begin());
    return proofs;
  }
  return std::nullopt;
}

uint64_t PullRecords::begin_pull(const std::string& name) {
  const auto parsed = oci::parse_name(name);
  unfinished_[++last_pull_] = {parsed.ok() ? parsed->text() : ""};
  return last_pull_;
}

void PullRecords::abandon_pull(uint64_t pull, MonoTime deadline) {
  if (const auto found = unfinished_.find(pull); found != unfinished_.end())
    found->second.deadline = deadline;
}

void PullRecords::grant(const std::string& id, const Proofs& proofs) {
  Record& record = images_[id];
  if (proofs.empty()) record = {.is_public = true};
  if (record.is_public) return;
  for (const std::string& proof : proofs)
    if (std::ranges::count(record.proofs, proof) == 0) record.proofs.push_back(proof);
  while (record.proofs.size() > proofs_of_image_max) record.proofs.erase(record.proofs.begin());
}

void PullRecords::settle(const std::vector<StoredImage>& present, MonoTime listed) {
  std::map<std::string, Record> kept;
  for (const StoredImage& each : present) {
    const auto record = images_.find(each.image.id);
    kept[each.image.id] = record == images_.end() ? Record{is_public(each)} : record->second;
  }
  images_ = std::move(kept);
  std::erase_if(unfinished_, [&](const auto& each) { return each.second.deadline <= listed; });
  for (auto at = unfinished_.begin();
       at != unfinished_.end() && unfinished_.size() >= unfinished_max;)
    at = at->second.deadline == MonoTime::max() ? std::next(at) : unfinished_.erase(at);
}

}  // namespace shoal::runtime::cri
