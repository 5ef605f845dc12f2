#include "storage/replica/apply_page.hpp"

#include <errno.h>
#include <fcntl.h>
#include <string.h>
#include <sys/mman.h>
#include <unistd.h>

#include <algorithm>
#include <atomic>
#include <cstddef>
#include <cstdlib>
#include <fstream>
#include <sstream>

#include "schema/base/fd.hpp"
#include "storage/log/transaction.hpp"

namespace shoal::replica {
namespace {

constexpr uint32_t page_magic = 0x53415031;  // "SAP1"

struct Layout {
  uint32_t magic;
  uint32_t deaths;
  uint64_t crashed_at;
  uint64_t program;
  std::atomic<uint64_t> applying;
  uint8_t excused;
};
static_assert(std::atomic<uint64_t>::is_always_lock_free);

class MappedPage final : public ApplyPage {
 public:
  MappedPage(Layout* layout, uint64_t program) : layout_(layout) {
    ApplyProgress left = layout->magic == page_magic ? progress() : ApplyProgress{};
    if (layout->excused) left.applying = {};
    put(after_start(left, program));
    layout_->excused = 0;
    layout_->magic = page_magic;
  }
  ~MappedPage() override { munmap(layout_, sizeof(Layout)); }

  void begin(LogIndex index) override {
    layout_->applying.store(index.value, std::memory_order_release);
  }
  void end(LogIndex index) override {
    layout_->applying.store(0, std::memory_order_release);
    if (layout_->crashed_at) put(after_applied(progress(), index));
  }
  ApplyProgress progress() const override {
    return {{layout_->applying.load()}, {layout_->crashed_at}, layout_->deaths, layout_->program};
  }

 private:
  void put(const ApplyProgress& progress) {
    layout_->applying.store(progress.applying.value);
    layout_->crashed_at = progress.crashed_at.value;
    layout_->deaths = progress.deaths;
    layout_->program = progress.program;
  }
  Layout* layout_;
};

Status failed(const std::string& file) {
  return {Code::internal, file + ": " + strerror(errno)};
}

}  // namespace

ApplyProgress after_start(const ApplyProgress& left, uint64_t program) {
  if (left.program != program) return {{}, {}, 0, program};
  if (!left.applying) return left;
  const bool again = left.applying == left.crashed_at;
  return {{}, left.applying, again ? left.deaths + 1 : 1, program};
}

LogIndex held_at(const ApplyProgress& progress) {
  return progress.deaths >= apply_deaths_max ? progress.crashed_at : LogIndex{};
}

ApplyProgress after_applied(const ApplyProgress& progress, LogIndex index) {
  if (progress.crashed_at > index)
    return {{}, progress.crashed_at, progress.deaths, progress.program};
  return {{}, {}, 0, progress.program};
}

void excuse_death(const std::string& page_file, bool excused) {
  const Fd fd(::open(page_file.c_str(), O_WRONLY | O_CLOEXEC));
  if (!fd) return;  // this node applies no log
  const uint8_t byte = excused;
  [[maybe_unused]] const ssize_t written = pwrite(fd.get(), &byte, 1, offsetof(Layout, excused));
}

Result<std::unique_ptr<ApplyPage>> ApplyPage::open(const std::string& file, uint64_t program) {
  const Fd fd(::open(file.c_str(), O_RDWR | O_CREAT | O_CLOEXEC, 0600));
  if (!fd) return failed(file);
  // Extends the file with zeros. Accessing the mapping beyond the end of a shorter file would raise
  // SIGBUS.
  void* memory =
      ftruncate(fd.get(), sizeof(Layout)) == 0
          ? mmap(nullptr, sizeof(Layout), PROT_READ | PROT_WRITE, MAP_SHARED, fd.get(), 0)
          : MAP_FAILED;
  if (memory == MAP_FAILED) return failed(file);
  return std::unique_ptr<ApplyPage>(
      std::make_unique<MappedPage>(static_cast<Layout*>(memory), program));
}

std::optional<std::string> parse_apply_fault(std::string_view text) {
  std::istringstream words{std::string(text)};
  std::string word, prefix, more;
  if (!(words >> word >> prefix) || word != "die" || words >> more) return std::nullopt;
  return prefix;
}

bool writes_under(const raft::Entry& entry, std::string_view prefix) {
  if (entry.kind != raft::EntryKind::normal) return false;
  const auto decoded = log::decode_entry(entry.data);
  if (!decoded) return false;
  return std::any_of(decoded->transactions.begin(), decoded->transactions.end(), [&](auto& bytes) {
    const auto transaction = log::decode_transaction(bytes);
    return transaction && std::any_of(transaction->writes.begin(), transaction->writes.end(),
                                      [&](auto& write) { return write.key.starts_with(prefix); });
  });
}

std::function<void(const raft::Entry&)> follow_apply_fault(std::string path) {
  return [path = std::move(path)](const raft::Entry& entry) {
    std::ifstream file(path);
    std::string text;
    if (!file || !std::getline(file, text)) return;
    const auto prefix = parse_apply_fault(text);
    if (prefix && writes_under(entry, *prefix)) std::abort();
  };
}

}  // namespace shoal::replica
