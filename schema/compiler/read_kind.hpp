#pragma once
// Reads the $Api.kind annotation of a struct. Pure.

#include "schema/base/result.hpp"
#include "schema/compiler/index.hpp"

namespace shoal::schema::compiler {

Result<KindModel> read_kind(const Annotations& annotations, const PackageModel& package,
                            const StructModel& structure);

}  // namespace shoal::schema::compiler
