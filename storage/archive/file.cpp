#include "storage/archive/file.hpp"

#include <fcntl.h>
#include <unistd.h>
#include <xxhash.h>

#include <cerrno>
#include <filesystem>

#include "schema/base/files.hpp"

namespace shoal::archive {
namespace {

// One large sync at the end would delay the syncs of a Raft log on the same disk.
constexpr uint64_t unsynced_bytes_max = 8u << 20;

}  // namespace

struct RunningChecksum::State {
  XXH3_state_t* inner = XXH3_createState();
};

RunningChecksum::RunningChecksum() : state_(std::make_unique<State>()) {
  XXH3_64bits_reset(state_->inner);
}
RunningChecksum::~RunningChecksum() {
  XXH3_freeState(state_->inner);
}
void RunningChecksum::add(std::string_view bytes) {
  XXH3_64bits_update(state_->inner, bytes.data(), bytes.size());
}
uint64_t RunningChecksum::value() const {
  return XXH3_64bits_digest(state_->inner);
}

Status OutputFile::create(std::string path) {
  path_ = std::move(path);
  if (std::filesystem::exists(path_)) return {Code::conflict, path_ + " already exists"};
  fd_.reset(::open((path_ + ".part").c_str(), O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC, 0600));
  return fd_ ? Status() : file_status(path_ + ".part");
}

OutputFile::~OutputFile() {
  if (fd_ && !kept_) ::unlink((path_ + ".part").c_str());
}

Status OutputFile::write(std::string_view bytes) {
  sum_.add(bytes);
  bytes_ += bytes.size();
  if (!write_all(fd_.get(), bytes)) return file_status(path_ + ".part");
  if (bytes_ - synced_bytes_ < unsynced_bytes_max) return {};
  synced_bytes_ = bytes_;
  return ::fdatasync(fd_.get()) == 0 ? Status() : file_status(path_ + ".part");
}

Status OutputFile::commit() {
  if (::fsync(fd_.get()) != 0) return file_status(path_ + ".part");
  SHOAL_TRY(rename_durably(path_ + ".part", path_));
  kept_ = true;
  return {};
}

Status InputFile::open(std::string path) {
  path_ = std::move(path);
  fd_.reset(::open(path_.c_str(), O_RDONLY | O_CLOEXEC));
  return fd_ ? Status() : file_status(path_);
}

Result<std::string> InputFile::read(size_t size) {
  std::string out(size, '\0');
  size_t have = 0;
  while (have < size) {
    const auto got = ::read(fd_.get(), out.data() + have, size - have);
    if (got < 0 && errno == EINTR) continue;
    if (got < 0) return file_status(path_);
    if (got == 0)
      return Status(Code::bad_request,
                    path_ + ": cut short after " + std::to_string(bytes_ + have) + " bytes");
    have += static_cast<size_t>(got);
  }
  bytes_ += size;
  sum_.add(out);
  return out;
}

Result<bool> InputFile::at_end() {
  char byte;
  while (true) {
    const auto got = ::read(fd_.get(), &byte, 1);
    if (got < 0 && errno == EINTR) continue;
    if (got < 0) return file_status(path_);
    return got == 0;
  }
}

}  // namespace shoal::archive
