#include "node/agent/plugins/rules/use.hpp"

#include "actors/controllers/attach_detach/csi_volume.hpp"
#include "node/agent/plugins/rules/sealed.hpp"
#include "schema/base/sha256.hpp"

namespace shoal::plugins {

std::string Use::resource() const {
  if (driver.type != DriverType::csi) return driver.name + "/" + handle;
  return controllers::unique_volume_name(driver.name, handle);
}

std::string Use::id() const {
  return pod + "_" + sha256_hex(resource()).substr(0, 32);
}

std::string encode_use(const Use& use) {
  records::UseRecord record;
  record.pod = use.pod;
  record.handle = use.handle;
  record.attached = use.attached;
  record.driverType = int32_t(use.driver.type);
  record.driverName = use.driver.name;
  record.targetPath = use.target_path;
  record.stagingPath = use.staging_path;
  record.claimNamespace = use.claim_namespace;
  record.claimName = use.claim_name;
  return seal(record);
}

Result<Use> decode_use(std::string_view bytes) {
  SHOAL_ASSIGN(const auto record, unseal<records::UseRecord>(bytes));
  return Use{.pod = record.pod,
             .driver = {DriverType(record.driverType), record.driverName},
             .handle = record.handle,
             .target_path = record.targetPath,
             .staging_path = record.stagingPath,
             .attached = record.attached,
             .claim_namespace = record.claimNamespace,
             .claim_name = record.claimName};
}

}  // namespace shoal::plugins
