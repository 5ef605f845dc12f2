#include "storage/archive/snapshot_file.hpp"
#include "storage/store/binary.hpp"

namespace shoal::archive {
namespace {

class FileWriter final : public Writer {
 public:
  Status begin(const std::string& path, const Head& head) {
    counter_.begin(head);
    SHOAL_TRY(file_.create(path));
    return file_.write(print(head));
  }

  Status add(const Bytes& chunk) override {
    if (complete_) return {Code::bad_request, "the last chunk of the snapshot was there already"};
    if (chunk.size() > stored_chunk_bytes_max)
      return {Code::bad_request, "a chunk of the snapshot is too large"};
    SHOAL_ASSIGN(complete_, counter_.count(chunk.view()));
    std::string size;
    store::put_int(size, static_cast<uint32_t>(chunk.size()));
    SHOAL_TRY(file_.write(size));
    return file_.write(chunk.view());
  }

  Result<Summary> finish(const SealKeys& seal) override {
    if (!complete_) return Status(Code::bad_request, "the snapshot was cut short");
    auto& keys = counter_.summary.sealed_keys;
    SHOAL_ASSIGN(keys, seal(counter_.summary.digest));
    if (keys.size() > sealed_keys_bytes_max)
      return Status(Code::too_large, "the keys of the cluster are too large for a snapshot");
    std::string size;
    store::put_int(size, static_cast<uint32_t>(keys.size()));
    SHOAL_TRY(file_.write(size + keys));
    std::string sum;
    store::put_int(sum, file_.sum());
    SHOAL_TRY(file_.write(sum));
    SHOAL_TRY(file_.commit());
    counter_.summary.bytes = file_.bytes();
    return counter_.summary;
  }

 private:
  OutputFile file_;
  ChunkCounter counter_;
  bool complete_ = false;
};

}  // namespace

Result<std::unique_ptr<Writer>> Writer::create(const std::string& path, const Head& head) {
  auto writer = std::make_unique<FileWriter>();
  SHOAL_TRY(writer->begin(path, head));
  return std::unique_ptr<Writer>(std::move(writer));
}

Result<Summary> save(store::SnapshotSource& source, const std::string& cluster, WallTime taken,
                     const SealKeys& seal, const std::string& path) {
  SHOAL_ASSIGN(auto writer, Writer::create(path, {cluster, source.head(), taken}));
  for (uint64_t number = 0;; ++number) {
    SHOAL_ASSIGN(const auto chunk, source.chunk(number));
    if (chunk.empty()) return writer->finish(seal);
    SHOAL_TRY(writer->add(chunk));
  }
}

}  // namespace shoal::archive
