#include "actors/api/streams/link_rewriter.hpp"

#include <algorithm>
#include <optional>

#include "actors/net/http/forwarding_exchange.hpp"
#include "schema/base/text.hpp"

namespace shoal::streams {
namespace {

constexpr std::string_view url_attributes[] = {
    "action", "background", "cite", "data", "formaction", "href", "manifest", "poster", "src"};
constexpr std::string_view text_elements[] = {"script", "style", "textarea", "title"};

// Finds the values of attributes that contain a URL. The page must be in lower case.
class LinkScanner {
 public:
  explicit LinkScanner(std::string_view page) : rest_(page) {}

  std::vector<std::string_view> scan() {
    while (true) {
      take(rest_.find('<'));
      if (rest_.empty()) break;
      take(1);
      if (rest_.starts_with("!--"))
        take(rest_.find("-->"));
      else if (!rest_.empty() && rest_[0] >= 'a' && rest_[0] <= 'z')
        scan_tag();
    }
    return std::move(found_);
  }

 private:
  std::string_view take(size_t size) {
    const auto taken = rest_.substr(0, size);
    rest_.remove_prefix(taken.size());
    return taken;
  }
  void skip_spaces() { take(rest_.find_first_not_of(" \t\r\n")); }
  std::string_view take_word() { return take(rest_.find_first_of(" \t\r\n>")); }

  std::string_view take_value() {
    skip_spaces();
    if (!rest_.starts_with('"') && !rest_.starts_with('\'')) return take_word();
    const auto quote = take(1);
    const auto value = take(rest_.find(quote));
    take(1);
    return value;
  }

  void scan_tag() {
    const auto element = take_word();
    for (skip_spaces(); !rest_.empty() && rest_[0] != '>'; skip_spaces()) {
      const auto name = take(rest_.find_first_of(" \t\r\n>="));
      skip_spaces();
      if (!rest_.starts_with('=')) continue;
      take(1);
      const auto value = take_value();
      if (std::ranges::count(url_attributes, name) > 0) found_.push_back(value);
    }
    if (std::ranges::count(text_elements, element) > 0)
      take(rest_.find("</" + std::string(element)));
  }

  std::string_view rest_;
  std::vector<std::string_view> found_;
};

class RewritingExchange final : public http::ForwardingExchange {
 public:
  RewritingExchange(LinkRewriter links, std::shared_ptr<http::Exchange> client)
      : ForwardingExchange(std::move(client)), links_(std::move(links)) {}

  void start(int status, http::Headers headers) override {
    if (headers.has("location"))
      headers.set("location", links_.rewrite_url(headers.find("location")));
    if (headers.find("content-type").starts_with("text/html") && !headers.has("content-encoding") &&
        status != 101 && status != 206)
      page_.emplace();
    if (page_) headers.remove("content-length");
    ForwardingExchange::start(status, std::move(headers));
  }
  // The collected page is the first chunk for the client, which is accepted at any size.
  bool write(Bytes chunk) override {
    if (!page_) return ForwardingExchange::write(std::move(chunk));
    *page_ += chunk.view();
    if (page_->size() <= rewritten_page_bytes_max) return true;
    Bytes collected = Bytes::copy(*page_);
    page_.reset();
    return ForwardingExchange::write(std::move(collected));
  }
  void finish() override {
    if (page_) ForwardingExchange::write(Bytes::copy(links_.rewrite_page(*page_)));
    ForwardingExchange::finish();
  }

 private:
  const LinkRewriter links_;
  std::optional<std::string> page_;  // set while a page is collected
};

}  // namespace

std::string LinkRewriter::rewrite_url(std::string_view url) const {
  std::string_view path = url;
  for (const std::string_view scheme : {"http://", "https://", "//"}) {
    if (!url.starts_with(scheme)) continue;
    const size_t slash = std::min(url.find('/', scheme.size()), url.size());
    const bool own =
        std::ranges::count(hosts, url.substr(scheme.size(), slash - scheme.size())) > 0;
    path = own ? url.substr(slash) : "";
  }
  if (!path.starts_with('/')) return std::string(url);
  return (path.starts_with(prefix) ? "" : prefix) + std::string(path);
}

std::string LinkRewriter::rewrite_page(std::string_view html) const {
  const std::string lower = to_lower(std::string(html));
  std::string out;
  size_t copied = 0;
  for (const auto link : LinkScanner(lower).scan()) {
    const auto offset = static_cast<size_t>(link.data() - lower.data());
    out += html.substr(copied, offset - copied);
    out += rewrite_url(html.substr(offset, link.size()));
    if (out.size() > 2 * rewritten_page_bytes_max) return std::string(html);
    copied = offset + link.size();
  }
  return out.append(html.substr(copied));
}

std::shared_ptr<http::Exchange> rewriting_links(LinkRewriter links,
                                                std::shared_ptr<http::Exchange> client) {
  return std::make_shared<RewritingExchange>(std::move(links), std::move(client));
}

}  // namespace shoal::streams
