#include "node/guard/lease_table.hpp"

#include <string.h>

#include <algorithm>

#include "node/guard/memory_folder.hpp"

namespace shoal::guard {
namespace {

template <size_t size>
std::string_view text_in(const char (&field)[size]) {
  return {field, strnlen(field, size - 1)};
}

template <size_t size>
bool put_text(char (&field)[size], std::string_view text) {
  if (text.size() >= size) return false;
  memset(field, 0, size);
  memcpy(field, text.data(), text.size());
  return true;
}

}  // namespace

std::string_view LeaseTable::folder() const {
  const auto path = text_in(folder_text);
  const bool named = path.ends_with("/lease-bound") || path.ends_with("-lease_bound.slice");
  return path.starts_with("/sys/fs/cgroup/") && named ? path : "";
}

bool LeaseTable::set_folder(std::string_view path) {
  return put_text(folder_text, path) && !folder().empty();
}

bool LeaseTable::grant(std::string_view pod, int64_t deadline_ns, int64_t now_ns) {
  Lease* unused = nullptr;
  for (Lease& lease : leases) {
    if (text_in(lease.pod) == pod) {
      if (deadline_ns > lease.deadline_ns) lease.deadline_ns = deadline_ns;
      return true;
    }
    if (!unused && lease.deadline_ns <= now_ns) unused = &lease;
  }
  if (!unused || !put_text(unused->pod, pod)) return false;
  unused->deadline_ns = deadline_ns;
  return true;
}

// The deadline is read before the uid and written after it, so a pod never gets the lease of the
// next pod in its slot.
int64_t LeaseTable::deadline_of(std::string_view pod) const {
  for (const Lease& lease : leases)
    if (const int64_t deadline = lease.deadline_ns; text_in(lease.pod) == pod) return deadline;
  return 0;
}

int64_t LeaseTable::deadline_of_cgroup(std::string_view name) const {
  constexpr std::string_view prefix = "pod", suffix = ".slice";
  const bool slice = name.ends_with(suffix);
  if (slice) {
    name.remove_suffix(suffix.size());
    name.remove_prefix(name.rfind('-') + 1);
  }
  if (!name.starts_with(prefix)) return 0;
  name.remove_prefix(prefix.size());
  if (!slice) return deadline_of(name);
  char uid[sizeof Lease::pod];
  const size_t size = name.copy(uid, sizeof uid);
  std::replace(uid, uid + size, '_', '-');
  return deadline_of({uid, size});
}

uint32_t LeaseTable::count_valid(int64_t now_ns) const {
  uint32_t count = 0;
  for (const Lease& lease : leases) count += lease.deadline_ns > now_ns;
  return count;
}

LeaseTable* map_leases(const char* file) {
  return static_cast<LeaseTable*>(map_until_reboot(file, sizeof(LeaseTable)));
}

}  // namespace shoal::guard
