#pragma once
// ForwardingExchange passes every call on to another exchange. A class that observes or changes the
// answers to requests derives from it and overrides only the functions that it needs.

#include <memory>
#include <utility>

#include "actors/net/http/exchange.hpp"

namespace shoal::http {

class ForwardingExchange : public Exchange {
 public:
  explicit ForwardingExchange(std::shared_ptr<Exchange> under) : under_(std::move(under)) {}

  void respond(Response response) override { under_->respond(std::move(response)); }
  void compress() override { under_->compress(); }
  void start(int status, Headers headers) override { under_->start(status, std::move(headers)); }
  bool write(Bytes chunk) override { return under_->write(std::move(chunk)); }
  void finish() override { under_->finish(); }
  void abort() override { under_->abort(); }
  size_t buffered() const override { return under_->buffered(); }
  bool closed() const override { return under_->closed(); }
  void on_close(std::function<void()> callback) override { under_->on_close(std::move(callback)); }
  void on_drained(std::function<void()> callback) override {
    under_->on_drained(std::move(callback));
  }
  void on_input(std::function<void(std::string_view)> callback) override {
    under_->on_input(std::move(callback));
  }
  void hold_input(bool held) override { under_->hold_input(held); }

 private:
  const std::shared_ptr<Exchange> under_;
};

}  // namespace shoal::http
