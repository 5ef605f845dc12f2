#include "node/network/tunnel/tunnel_key.hpp"

#include <openssl/evp.h>
#include <openssl/rand.h>
#include <sys/stat.h>

#include "actors/cluster/rules/member.hpp"
#include "schema/base/base64.hpp"
#include "schema/base/files.hpp"
#include "schema/base/log/logging.hpp"

namespace shoal::network {
namespace {

using cluster::tunnel_key_bytes;

// WireGuard repeats a handshake every 5 s, so a smaller jump delays it only once or twice.
constexpr Duration negligible_jump = std::chrono::seconds(10);

unsigned char* bytes_of(std::string& text) {
  return reinterpret_cast<unsigned char*>(text.data());
}

// Returns how much later than `now` the file was modified. Negative: earlier.
Duration lead_of(const std::string& path, WallTime now) {
  struct stat file{};
  if (stat(path.c_str(), &file) != 0) return {};
  return std::chrono::seconds(file.st_mtime) - std::chrono::nanoseconds(to_unix_ns(now));
}

void set_time(const std::string& path, WallTime now) {
  const timespec time{.tv_sec = to_unix_ns(now) / 1'000'000'000};
  const timespec both[] = {time, time};
  utimensat(AT_FDCWD, path.c_str(), both, 0);
}

Result<std::string> public_half(std::string secret) {
  const std::unique_ptr<EVP_PKEY, void (*)(EVP_PKEY*)> key(
      EVP_PKEY_new_raw_private_key(EVP_PKEY_X25519, nullptr, bytes_of(secret), secret.size()),
      EVP_PKEY_free);
  std::string bytes(tunnel_key_bytes, '\0');
  size_t size = bytes.size();
  if (key && EVP_PKEY_get_raw_public_key(key.get(), bytes_of(bytes), &size) == 1) return bytes;
  return Status(Code::internal, "OpenSSL cannot compute a WireGuard key, which needs X25519");
}

}  // namespace

std::string tunnel_key_path(const std::string& data_dir) {
  return data_dir + "/tunnel.key";
}

Result<std::string> open_tunnel_key(const std::string& data_dir, bool renew, WallTime now) {
  const std::string path = tunnel_key_path(data_dir);
  const auto stored = decode_base64(read_file(path, 2 * tunnel_key_bytes));
  const bool is_valid = stored.ok() && stored->size() == tunnel_key_bytes;
  if (is_valid && !renew && clock_behind_key(data_dir, now) == Duration())
    return public_half(*stored);

  std::string secret(tunnel_key_bytes, '\0');
  if (RAND_priv_bytes(bytes_of(secret), int(secret.size())) != 1)
    return Status(Code::internal, "OpenSSL has no random numbers for a WireGuard key");
  SHOAL_TRY(write_private_file(path, encode_base64(secret) + "\n"));
  set_time(path, now);
  if (is_valid) log_info("tunnel_key_replaced", {});
  return public_half(secret);
}

void note_key_in_use(const std::string& data_dir, WallTime now) {
  const std::string path = tunnel_key_path(data_dir);
  if (lead_of(path, now) < -negligible_jump) set_time(path, now);
}

Duration clock_behind_key(const std::string& data_dir, WallTime now) {
  const Duration lead = lead_of(tunnel_key_path(data_dir), now);
  return lead > negligible_jump ? lead : Duration();
}

}  // namespace shoal::network
