#include "node/operations/chaos/injector/ledger_files.hpp"

#include <sys/stat.h>

#include <filesystem>

#include "schema/base/files.hpp"
#include "schema/base/log/logging.hpp"
#include "schema/codec/mail/mail.hpp"

namespace shoal::chaos {
namespace {

constexpr size_t ledger_file_bytes_max = 1 << 20;

Bytes read_ledger_file(const std::string& file) {
  return Bytes::copy(read_file(file, ledger_file_bytes_max));
}

}  // namespace

std::string LedgerFiles::file_of(const LedgerEntry& record) const {
  return folder_ + "/" + std::to_string(record.active.id) + ".fault";
}

Ledger LedgerFiles::load() const {
  Ledger ledger;
  std::error_code error;
  for (const auto& entry : std::filesystem::directory_iterator(folder_, error)) {
    if (entry.path().extension() != ".fault") continue;
    auto record = decode_record(read_ledger_file(entry.path()), cluster_);
    if (record.ok()) {
      const std::string name = record->active.name;
      ledger.emplace(name, std::move(*record));
      continue;
    }
    log_warning("fault_dropped",
                {{"file", entry.path().string()}, {"reason", record.status().message()}});
    ::unlink(entry.path().c_str());
  }
  return ledger;
}

chaos::SavedStop LedgerFiles::load_stop() const {
  if (folder_.empty()) return {};
  const auto stop = mail::decode<chaos::SavedStop>(read_ledger_file(folder_ + "/stop"));
  return stop.ok() && stop->cluster == cluster_ ? *stop : chaos::SavedStop{};
}

Status LedgerFiles::write(const std::string& file, const Bytes& content) const {
  if (folder_.empty())
    return {Code::forbidden,
            "faults need a writable tmpfs at /run or /dev/shm, because they must end even if the "
            "disk hangs"};
  ::mkdir(folder_.c_str(), 0700);
  return write_private_file(file, content.view());
}

Status LedgerFiles::save(const LedgerEntry& record) const {
  return write(file_of(record), encode_record(record, cluster_));
}

Status LedgerFiles::save_stop(chaos::SavedStop stop) const {
  stop.cluster = cluster_;
  return write(folder_ + "/stop", mail::encode(stop).bytes);
}

void LedgerFiles::remove(const LedgerEntry& record) const {
  ::unlink(file_of(record).c_str());
}

void LedgerFiles::remove_all() const {
  std::error_code error;
  if (folder_.empty()) return;
  std::filesystem::remove_all(folder_, error);
  // Without a guard, nobody else removes the parent. With one, it is not empty.
  ::rmdir(std::filesystem::path(folder_).parent_path().c_str());
}

}  // namespace shoal::chaos
