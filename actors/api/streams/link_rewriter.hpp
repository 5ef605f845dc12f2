#pragma once
// A web server behind the proxy subresource does not know that its paths have a prefix in the API.
// LinkRewriter adds this prefix to the URLs in its answers.

#include <memory>
#include <string>
#include <vector>

#include "actors/net/http/exchange.hpp"

namespace shoal::streams {

inline constexpr size_t rewritten_page_bytes_max = 1024 * 1024;  // larger pages are not changed

struct LinkRewriter {
  std::string prefix;              // without a slash at its end
  std::vector<std::string> hosts;  // HOST:PORT, the names that the server may use for itself

  // Relative URLs, those of other hosts, and those that have the prefix stay as they are.
  std::string rewrite_url(std::string_view url) const;
  // Rewrites attributes such as href and src, and keeps all other bytes. Accepts any input.
  std::string rewrite_page(std::string_view html) const;
};

// Returns an exchange that rewrites the Location header and pages of type text/html. It must be
// used by one thread at a time.
std::shared_ptr<http::Exchange> rewriting_links(LinkRewriter links,
                                                std::shared_ptr<http::Exchange> client);

}  // namespace shoal::streams
