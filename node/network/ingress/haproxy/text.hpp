#pragma once
// Puts the texts of tenants into HAProxy's configuration. All such texts must pass through these
// functions, unless validation has limited them to harmless characters. Pure.

#include <string>
#include <string_view>

namespace shoal::haproxy {

// Returns one word of a configuration line that stands for these bytes. They must not contain NUL.
std::string word(std::string_view text);
// Returns the text as a part of a log format, in which "%" begins a variable. Pass the whole format
// to word().
std::string in_format(std::string_view text);
// Whether the text has only letters, digits and the `others`, and is not empty.
bool is_plain(std::string_view text, std::string_view others);
// Whether the text is a host name in lower case, or "*." and a host name.
bool is_host_or_wildcard(std::string_view text);
// Returns 32 hexadecimal digits for the name of a section or a file. With fewer, a tenant could
// search for a rule that has the name of another tenant's rule.
std::string short_hash(std::string_view text);

}  // namespace shoal::haproxy
