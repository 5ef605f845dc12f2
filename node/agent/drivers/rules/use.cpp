#include "node/agent/drivers/rules/use.hpp"

#include "actors/controllers/attach_detach/csi_volume.hpp"

namespace shoal::plugins {

std::string Use::resource() const {
  if (driver.type == DriverType::dra) return driver.name + "/" + handle;
  return controllers::unique_volume_name(driver.name, handle);
}

std::string Use::id() const {
  return pod + "_" + controllers::sha256_hex(resource()).substr(0, 32);
}

std::string encode_use(const Use& use) {
  Message fields;
  fields.text(1, use.pod).number(2, int(use.driver.type)).text(3, use.driver.name);
  fields.text(4, use.handle).text(5, use.target_path).text(6, use.staging_path);
  fields.number(7, use.attached).text(8, use.claim_namespace).text(9, use.claim_name);
  return Message().message(1, fields).text(2, controllers::sha256_hex(fields.bytes())).bytes();
}

Result<Use> decode_use(std::string_view record) {
  const Fields fields = Fields(record).message(1);
  if (Fields(record).text(2) != controllers::sha256_hex(fields.bytes()))
    return Status(Code::invalid, "the checksum is wrong");
  return Use{.pod = fields.text(1),
             .driver = {DriverType(fields.number(2)), fields.text(3)},
             .handle = fields.text(4),
             .target_path = fields.text(5),
             .staging_path = fields.text(6),
             .attached = fields.number(7) != 0,
             .claim_namespace = fields.text(8),
             .claim_name = fields.text(9)};
}

}  // namespace shoal::plugins
