// Validation of the StoragePool and of ReplicatedVolumes. Their names and addresses become paths,
// settings and capabilities of Ceph.

#include <algorithm>

#include "schema/base/ipv4.hpp"
#include "schema/base/text.hpp"
#include "schema/kinds/common/behaviour.hpp"
#include "schema/kinds/common/rules_of.hpp"
#include "schema/kinds/replicated/replicated.hpp"
#include "schema/kinds/replicated/replicated_names.hpp"
#include "schema/model/walk/validate.hpp"

namespace shoal {
namespace {

bool is_pool_id(std::string id) {
  std::ranges::replace_if(
      id, [](char c) { return (c >= '0' && c <= '9') || (c >= 'a' && c <= 'f'); }, '0');
  return id == "00000000-0000-0000-0000-000000000000";
}

// The nonce 0 would stand for all clients and daemons of the machine.
bool is_ceph_client(std::string_view address) {
  const size_t port = address.find(":0/");
  return port != address.npos && parse_ipv4(address.substr(0, port)) &&
         parse_integer<uint32_t>(address.substr(port + 3)).value_or(0) != 0;
}

void validate_storage_pool(const replicated::StoragePool& pool, const std::string&,
                           FieldErrors& errors) {
  if (pool.metadata.name != replicated::pool_name)
    errors.push_back(schema::invalid("metadata.name", schema::quoted(pool.metadata.name),
                                     "must be replicated, because there is only one StoragePool"));
  if (!pool.spec.id.empty() && !is_pool_id(pool.spec.id))
    errors.push_back(
        schema::invalid("spec.id", schema::quoted(pool.spec.id), "must be a lower-case UUID"));
}

// The field keeps a daemon from converting data that is too old for it.
void validate_storage_pool_update(const schema::Box& next, const schema::Box& old,
                                  FieldErrors& errors) {
  const auto& after = next.as<replicated::StoragePool>().spec;
  const auto& before = old.as<replicated::StoragePool>().spec;
  if (!before.id.empty() && after.id == before.id && after.cephRelease != before.cephRelease)
    errors.push_back(schema::forbidden("spec.cephRelease", "only a new pool can have another one"));
}

void validate_pool_device(const replicated::PoolDevice& device, const std::string& path,
                          FieldErrors& errors) {
  if (!device.path.empty() && !device.path.starts_with("/dev/"))
    errors.push_back(
        schema::invalid(path + ".path", schema::quoted(device.path), "must begin with /dev/"));
}

void validate_replicated_volume(const replicated::ReplicatedVolume& volume, const std::string&,
                                FieldErrors& errors) {
  const std::string& name = volume.metadata.name;
  if (name.size() > 63 || name.find('.') != name.npos)
    errors.push_back(schema::invalid("metadata.name", schema::quoted(name),
                                     "must have at most 63 characters, and no dots"));
  const int64_t bytes = volume.spec.bytes;
  if (bytes % replicated::volume_bytes_step != 0 || bytes > replicated::volume_bytes_max)
    errors.push_back(schema::invalid("spec.bytes", std::to_string(bytes),
                                     "must be a multiple of 4 MiB, and at most 16 TiB"));
  if (bytes < volume.status.reservedBytes)
    errors.push_back(schema::forbidden("spec.bytes", "a volume cannot shrink"));
}

void validate_volume_writer(const replicated::VolumeWriter& writer, const std::string& path,
                            FieldErrors& errors) {
  if (!writer.client.empty() && !is_ceph_client(writer.client))
    errors.push_back(schema::invalid(path + ".client", schema::quoted(writer.client),
                                     "must have the form IP:0/NONCE, with a nonce other than 0"));
}

constexpr schema::Rules storage_pool_rules[] = {
    rules_of<replicated::PoolDevice, nullptr, validate_pool_device>(),
    rules_of<replicated::StoragePool, nullptr, validate_storage_pool>()};

constexpr schema::Rules replicated_volume_rules[] = {
    rules_of<replicated::VolumeWriter, nullptr, validate_volume_writer>(),
    rules_of<replicated::ReplicatedVolume, nullptr, validate_replicated_volume>()};

}  // namespace

const Behaviour replicated::StoragePool::behaviour{.rules = storage_pool_rules,
                                                   .validate_update = validate_storage_pool_update};
const Behaviour replicated::ReplicatedVolume::behaviour{.rules = replicated_volume_rules};

}  // namespace shoal
