#include "node/runtime/cri/messages/pull_records.hpp"

#include <algorithm>

#include "node/runtime/cri/messages/provenance.hpp"
#include "node/runtime/logins.hpp"
#include "schema/base/text.hpp"
#include "schema/codec/oci/digest.hpp"
#include "schema/codec/oci/name.hpp"

namespace shoal::runtime::cri {
namespace {

constexpr std::string_view records_end = "end\n", unreliable_line = "labels-unreliable";

// Returns true if in doubt. The runtime completes names, and drops "index." from one registry.
bool may_deliver(const std::string& pulled, const StoredImage& image) {
  const auto asked = oci::parse_name(pulled);
  const auto names = image.names();
  if (!asked.ok() || names.empty()) return true;
  return std::ranges::any_of(names, [&](const std::string& name) {
    const auto stored = oci::parse_name(name);
    return !stored.ok() ||
           (stored->last_segment() == asked->last_segment() &&
            (asked->registry.empty() || asked->registry.ends_with(stored->registry)));
  });
}

bool share_one(const Proofs& a, const Proofs& b) {
  return std::ranges::find_first_of(a, b) != a.end();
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
  const Proofs unknown{"unknown"};
  bool damaged = !text.ends_with(records_end);
  for (const auto line : split_at(text, '\n')) {
    const auto words = split_at(line, ' ');
    if (words.size() == 2 && (words[0] == "pulling" || words[0] == "anonymous"))
      records.abandon_pull(
          records.begin_pull(std::string(words[1]), words[0] == "pulling" ? unknown : Proofs()),
          deadline);
    else if (words.size() == 2 && words[0] == "registry")
      records.registries_.emplace(words[1]);
    else if (line == unreliable_line)
      records.labels_unreliable_ = true;
    else if (words.size() >= 2 && (words[0] == "public" || words[0] == "private"))
      records.images_[std::string(words[1])] = {words[0] == "public",
                                                Proofs(words.begin() + 2, words.end())};
    else if (!line.empty() && line != trim(records_end))
      damaged = true;
  }
  if (damaged) records.abandon_pull(records.begin_pull("", unknown), deadline);
  const auto is_owned = [](const auto& each) { return !each.second.proofs.empty(); };
  if (damaged || (!records.has_used_logins() && std::ranges::any_of(records.images_, is_owned)))
    records.labels_unreliable_ = true;  // the registries are not known
  return records;
}

std::string PullRecords::print() const {
  std::string text;
  if (labels_unreliable_) text.append(unreliable_line).append("\n");
  for (const auto& registry : registries_) text += "registry " + registry + "\n";
  for (const auto& [pull, each] : unfinished_)
    text += (each.proofs.empty() ? "anonymous " : "pulling ") + each.name + "\n";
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
  for (const std::string& name : image.names())
    for (const RegistryLogin& login : logins_for(request.keyring, name)) logins.push_back(login);
  const Proofs& known = record->second.proofs;
  for (const RegistryLogin& login : logins) {
    Proofs proofs = proofs_of(login, namespace_uid);
    if (!share_one(proofs, known)) continue;
    // No registry has accepted a login that has only its namespace in common with the record.
    if (std::ranges::count(known, proofs.front()) == 0) proofs.erase(proofs.begin());
    return proofs;
  }
  return std::nullopt;
}

bool PullRecords::allows(const StoredImage& image, const Proofs& proofs) const {
  const auto record = images_.find(image.image.id);
  return is_public(image) || (record != images_.end() && share_one(record->second.proofs, proofs));
}

bool PullRecords::has_owner(const std::string& id) const {
  const auto record = images_.find(id);
  return record != images_.end() && !record->second.proofs.empty();
}

// If two pulls from one host add their paths to a label at once, one of them can get lost.
bool PullRecords::labels_are_reliable(const oci::Name& name, const Proofs& proofs) const {
  return !labels_unreliable_ && std::ranges::none_of(unfinished_, [&](const auto& each) {
    const Unfinished& pull = each.second;
    const auto other = oci::parse_name(pull.name);
    return !pull.proofs.empty() && !share_one(pull.proofs, proofs) && other.ok() &&
           host_of(other->registry) == host_of(name.registry) && other->path != name.path;
  });
}

uint64_t PullRecords::begin_pull(const std::string& name, const Proofs& proofs) {
  const auto parsed = oci::parse_name(name);
  unfinished_[++last_pull_] = {parsed.ok() ? parsed->text() : "", proofs};
  return last_pull_;
}

std::string PullRecords::login_registry(const Unfinished& pull) {
  const auto name = oci::parse_name(pull.name);
  return name.ok() && !pull.proofs.empty() ? name->registry : "";
}

std::set<std::string> PullRecords::login_registries() const {
  std::set<std::string> all = registries_;
  for (const auto& [pull, each] : unfinished_)
    if (each.deadline == MonoTime::max()) all.insert(login_registry(each));
  all.erase("");
  return all;
}

std::set<std::string> PullRecords::unfinished_names() const {
  std::set<std::string> names;
  for (const auto& [pull, each] : unfinished_)
    if (!each.name.empty()) names.insert(each.name);
  return names;
}

void PullRecords::abandon_pull(uint64_t pull, MonoTime deadline) {
  const auto found = unfinished_.find(pull);
  if (found == unfinished_.end()) return;
  found->second.deadline = deadline;
  const std::string registry = login_registry(found->second);
  if (registry.empty() || registries_.contains(registry)) return;
  if (registries_.size() < registries_max)
    registries_.insert(registry);
  else
    labels_unreliable_ = true;
}

void PullRecords::end_pull(uint64_t pull) {
  abandon_pull(pull, {});
  unfinished_.erase(pull);
}

void PullRecords::forget_login(uint64_t pull) {
  if (const auto found = unfinished_.find(pull); found != unfinished_.end())
    found->second.proofs.clear();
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
