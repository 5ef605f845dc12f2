#include "actors/cluster/recovery/encrypted_backup.hpp"

#include <fmt/format.h>

#include <cstring>
#include <filesystem>
#include <fstream>

#include "actors/cluster/keys/envelope.hpp"
#include "actors/cluster/recovery/backup_keys.hpp"
#include "actors/net/tls/token.hpp"
#include "schema/base/files.hpp"
#include "storage/objects/sealing/sealing.hpp"
#include "storage/store/binary.hpp"

namespace shoal::cluster {
namespace {

// An encrypted backup begins like a snapshot file, with a format number of its own.
constexpr std::string_view encrypted_magic{"shoalsnp\3\0\0\0", 12};
static_assert(archive::file_format_level != 3);
constexpr size_t encrypted_head_bytes_max = 1024;

// Only the last piece is not full. It may be empty.
std::string label_of_piece(uint64_t number, bool last) {
  return fmt::format("piece {}{}", number, last ? ", the last" : "");
}

// Returns fewer bytes only at the end of the file.
Result<std::string> read_at(std::ifstream& input, const std::string& file, uint64_t offset,
                            size_t size) {
  std::string bytes(size, '\0');
  input.clear();
  input.seekg(static_cast<std::streamoff>(offset));
  input.read(bytes.data(), static_cast<std::streamsize>(size));
  if (!input && !input.eof()) return Status(Code::internal, file + ": it cannot be read");
  bytes.resize(static_cast<size_t>(input.gcount()));
  return bytes;
}

struct OpenedHead {
  std::shared_ptr<const objects::Keyring> keyring;
  size_t bytes = 0;
};

Result<OpenedHead> open_head(const std::string& file, const tls::PrivateKey* recovery_key) {
  const Status damaged(Code::bad_request, file + ": its head is damaged");
  const std::string start = read_file(file, encrypted_head_bytes_max);
  store::BinaryReader reader(start);
  const auto magic = reader.take(encrypted_magic.size());
  const auto key_id = reader.text();
  const auto envelope = reader.text();
  if (!reader.ok() || magic != encrypted_magic ||
      key_id.find_first_not_of("0123456789abcdef") != key_id.npos)
    return damaged;
  const std::string given = recovery_key ? recovery_key_id(recovery_key->public_key()) : "";
  if (!recovery_key || given != key_id)
    return Status(Code::forbidden,
                  fmt::format("the backup is encrypted, and needs the recovery key {}{}", key_id,
                              recovery_key ? ", but the given one is " + given
                                           : "; pass it with --recovery-key FILE"));
  const auto key = keys::open_envelope(*recovery_key, envelope);
  const auto keyring = objects::make_keyring({key.ok() ? *key : ""});
  if (!keyring.ok()) return damaged;
  return OpenedHead{*keyring, start.size() - reader.rest().size()};
}

}  // namespace

Result<EncryptedPieces> encrypt_backup(const std::string& file,
                                       const tls::PublicKey& recovery_key) {
  const auto input = std::make_shared<std::ifstream>(file, std::ios::binary);
  SHOAL_ASSIGN(const auto backup, archive::verify(file));
  if (recovery_key_id(backup) != recovery_key_id(recovery_key))
    return Status(Code::conflict,
                  "the newest backup is from before the change of the recovery key; "
                  "`shoal backup now` makes another");
  const std::string key = tls::random_bytes(objects::data_key_bytes);
  SHOAL_ASSIGN(const auto keyring, objects::make_keyring({key}));
  SHOAL_ASSIGN(const auto envelope, keys::seal_envelope(recovery_key, key));
  std::string head(encrypted_magic);
  store::put_text(head, recovery_key_id(recovery_key));
  store::put_text(head, envelope);
  const uint64_t last = backup.bytes / encrypted_piece_bytes;
  return EncryptedPieces([=](uint64_t number) -> Result<std::string> {
    if (number > last) return std::string();
    SHOAL_ASSIGN(const auto text,
                 read_at(*input, file, number * encrypted_piece_bytes, encrypted_piece_bytes));
    const Bytes sealed = keyring->seal(label_of_piece(number, number == last), text);
    return (number == 0 ? head : "") + std::string(sealed.view());
  });
}

// A pipe can be read only once.
bool is_encrypted_backup(const std::string& file) {
  std::error_code ignored;
  return std::filesystem::is_regular_file(file, ignored) &&
         read_file(file, encrypted_magic.size()) == encrypted_magic;
}

Status decrypt_backup(const std::string& file, const tls::PrivateKey* recovery_key,
                      const std::string& output) {
  SHOAL_ASSIGN(const auto head, open_head(file, recovery_key));
  const size_t full_bytes = encrypted_piece_bytes + head.keyring->seal("", "").size();
  std::ifstream input(file, std::ios::binary);
  std::ofstream plain(output, std::ios::binary);
  for (uint64_t number = 0;; ++number) {
    const uint64_t offset = head.bytes + number * full_bytes;
    SHOAL_ASSIGN(const auto sealed, read_at(input, file, offset, full_bytes));
    const bool last = sealed.size() < full_bytes;
    const auto text = head.keyring->open(label_of_piece(number, last), sealed);
    if (!text.ok())
      return {Code::bad_request,
              fmt::format("{}: it is damaged or cut short after {} bytes", file, offset)};
    if (!plain.write(text->data(), std::ssize(*text)).flush())
      return {Code::internal, output + ": " + std::strerror(errno)};
    if (last) return {};
  }
}

}  // namespace shoal::cluster
