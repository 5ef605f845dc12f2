#pragma once
// The name of an object may have dots and 253 characters, which many other names may not. Pure.

#include <string>
#include <string_view>

namespace shoal::sdk {

// Returns a name that is valid for every built-in kind, for a container or a volume, and as the
// value of a label. A text that is such a name stays as it is. Any other gets a hash, so that
// different texts give different names. Pass the whole text, with its suffix:
// child_name(site.metadata.name + "-db"). The Python SDK gives the same names.
std::string child_name(std::string_view text);

}  // namespace shoal::sdk
