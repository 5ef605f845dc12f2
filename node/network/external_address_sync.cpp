#include "node/network/external_address_sync.hpp"

#include "actors/api/writes/api_settings/api_settings.hpp"
#include "node/network/kernel/machine.hpp"
#include "node/network/rules/external_address.hpp"
#include "schema/base/public_address.hpp"
#include "storage/objects/operation.hpp"

namespace shoal::network {
namespace {

class ExternalAddressSync final : public node::Sync {
 public:
  explicit ExternalAddressSync(ExternalAddressSetup setup) : setup_(std::move(setup)) {}

  Status run(const objects::View& view, bool verify) override {
    if (setup_.writer.writer.on_worker() && setup_.told && !is_public_address(*setup_.told))
      return {Code::invalid, "the --external-address of a worker must be a public address"};
    if (setup_.detect && (verify || cards_.empty())) {
      SHOAL_ASSIGN(cards_, list_cards());
    }
    const auto node = view.get<core::Node>("", setup_.writer.node);
    // The agent registers the Node first.
    if (!node || node->status.addresses.empty()) return {};
    if (!verify && node.revision == checked_) return {};
    checked_ = node.revision;
    const auto own = setup_.detect ? detect_external_address(cards_, setup_.node_ip,
                                                             api::api_settings_of(view).address)
                                   : setup_.told;
    auto write = next_address_write(*node, own, setup_.told.has_value());
    if (!write) return {};
    return writer_.write(view, objects::unit_of(std::move(*write), "publish its address"));
  }

 private:
  const ExternalAddressSetup setup_;
  node::Writer writer_{"network", setup_.writer};
  std::vector<Card> cards_;
  Revision checked_;  // of the Node; a write that gets lost is repeated by the next verification
};

}  // namespace

node::SyncSpec external_address_sync(const ExternalAddressSetup& setup) {
  return {.name = "external-address", .sources = {"/nodes/"}, .make = [=] {
            return std::make_unique<ExternalAddressSync>(setup);
          }};
}

}  // namespace shoal::network
