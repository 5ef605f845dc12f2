#pragma once
// Reads a snapshot file: the header, the chunks in order, and the end. Private to storage/archive.

#include "storage/archive/archive.hpp"
#include "storage/archive/file.hpp"

namespace shoal::archive {

inline constexpr std::string_view magic = "shoalsnp";

// The header in its stored form, with a checksum.
std::string print(const Head& head);

// Counts the contents of chunks and refuses malformed ones.
class ChunkCounter {
 public:
  void begin(const Head& head);
  // Returns true for the last chunk.
  [[nodiscard]] Result<bool> count(std::string_view chunk);
  Summary summary;

 private:
  [[nodiscard]] Status count_pair(engine::Family family, std::string_view key,
                                  std::string_view value);
  std::string newest_of_;  // the key whose newest version was counted last
};

// Counts each chunk and passes it to `take`, then checks the end of the file.
[[nodiscard]] Result<Summary> read_file(const std::string& path,
                                        const std::function<Status(const Bytes& chunk)>& take);

}  // namespace shoal::archive
