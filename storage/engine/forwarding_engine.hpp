#pragma once
// ForwardingEngine passes every call on to an engine that it owns. A subclass overrides the calls
// that it observes or changes. As thread safe as the inner engine.

#include <memory>
#include <utility>

#include "storage/engine/engine.hpp"

namespace shoal::engine {

class ForwardingEngine : public Engine {
 public:
  explicit ForwardingEngine(std::unique_ptr<Engine> inner) : inner_(std::move(inner)) {}

  Status write(const WriteBatch& batch) override { return inner_->write(batch); }
  Status sync() override { return inner_->sync(); }
  Result<std::unique_ptr<BulkLoad>> begin_bulk_load() override { return inner_->begin_bulk_load(); }
  Status ingest(std::unique_ptr<BulkLoad> bulk_load) override {
    return inner_->ingest(std::move(bulk_load));
  }
  Result<std::optional<Bytes>> get(Family family, std::string_view key) const override {
    return inner_->get(family, key);
  }
  Status scan(Family family, const Range& range, const Visit& visit) const override {
    return inner_->scan(family, range, visit);
  }
  Status read_through(Family family, const Range& range, const Visit& visit) const override {
    return inner_->read_through(family, range, visit);
  }
  std::unique_ptr<Reader> view() const override { return inner_->view(); }
  Status reclaim() override { return inner_->reclaim(); }
  Status drop_files(Family family, std::string_view end) override {
    return inner_->drop_files(family, end);
  }
  Result<uint64_t> disk_bytes() const override { return inner_->disk_bytes(); }
  uint64_t bytes_saved_by_compression() const override {
    return inner_->bytes_saved_by_compression();
  }

 private:
  std::unique_ptr<Engine> inner_;
};

}  // namespace shoal::engine
