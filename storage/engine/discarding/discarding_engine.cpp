#include "storage/engine/discarding/discarding_engine.hpp"

namespace shoal::engine {
namespace {

class DiscardingBulkLoad final : public BulkLoad {
 public:
  Status add(Family, std::string_view, std::string_view) override { return {}; }
  Status finish() override { return {}; }
};

class RefusingReader final : public Reader {
 public:
  Result<std::optional<Bytes>> get(Family, std::string_view) const override { return refusal(); }
  Status scan(Family, const Range&, const Visit&) const override { return refusal(); }

 private:
  static Status refusal() { return {Code::unavailable, "this node does not store the state"}; }
};

class DiscardingEngine final : public Engine {
 public:
  Result<std::optional<Bytes>> get(Family, std::string_view) const override {
    return std::optional<Bytes>();
  }
  Status scan(Family, const Range&, const Visit&) const override { return {}; }
  Status write(const WriteBatch&) override { return {}; }
  Status sync() override { return {}; }
  Result<std::unique_ptr<BulkLoad>> begin_bulk_load() override {
    return std::unique_ptr<BulkLoad>(std::make_unique<DiscardingBulkLoad>());
  }
  Status ingest(std::unique_ptr<BulkLoad>) override { return {}; }
  std::unique_ptr<Reader> view() const override { return std::make_unique<RefusingReader>(); }
  Status reclaim() override { return {}; }
  Status drop_files(Family, std::string_view) override { return {}; }
  Result<uint64_t> disk_bytes() const override { return uint64_t{0}; }
};

}  // namespace

std::unique_ptr<Engine> make_discarding_engine() {
  return std::make_unique<DiscardingEngine>();
}

}  // namespace shoal::engine
