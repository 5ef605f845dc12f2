#pragma once
// The format of a snapshot's chunks (docs/internals/formats.md). Pure.

#include <functional>
#include <string>

#include "schema/base/result.hpp"
#include "storage/engine/engine.hpp"

namespace shoal::store {

// The families of a snapshot, in the order in which they are read and sent. Records come first,
// because they are needed to read the objects.
inline constexpr engine::Family snapshot_families[] = {engine::Family::records,
                                                       engine::Family::objects};

using VisitPair =
    std::function<Status(engine::Family family, std::string_view key, std::string_view value)>;

// Visits the key-value pairs of chunk `number`. Returns true if it is the last chunk. bad_request:
// the chunk is damaged, malformed, or has another number. An error of `visit` ends the reading and
// is returned.
[[nodiscard]] Result<bool> read_chunk(std::string_view chunk, uint64_t number,
                                      const VisitPair& visit);

// `pairs` is a sequence of pairs that were added with put_pair().
Bytes make_chunk(uint64_t number, bool last, std::string_view pairs);
void put_pair(std::string& pairs, engine::Family family, std::string_view key,
              std::string_view value);

// The only chunk of an empty snapshot.
Bytes empty_snapshot();

}  // namespace shoal::store
