#include "modules/callback_watch.h"

#include <chrono>
#include <utility>

#include "node/resp/split_args.h"
#include "slots/base/strings.h"

namespace slotmesh::modules {

CallbackWatch::Scope::Scope(CallbackWatch& watch, std::string_view callback, std::string_view type,
                            std::string_view key)
    : watch_(watch), callback_(callback), type_(type), key_(key) {
  if (!watch.thread_.joinable()) watch.thread_ = std::thread([&watch] { watch.Run(); });
  const std::lock_guard lock(watch.mutex_);
  outer_ = std::exchange(watch.running_, this);
}

CallbackWatch::Scope::~Scope() {
  const std::lock_guard lock(watch_.mutex_);
  watch_.running_ = outer_;
}

CallbackWatch::~CallbackWatch() {
  {
    const std::lock_guard lock(mutex_);
    stopping_ = true;
  }
  stop_.notify_one();
  if (thread_.joinable()) thread_.join();
}

void CallbackWatch::Run() {
  constexpr size_t kKeyShownMax = 256;
  std::unique_lock lock(mutex_);
  while (!stop_.wait_for(lock, std::chrono::seconds(1), [this] { return stopping_; })) {
    if (running_ == nullptr || running_->looks_++ != kPatienceSeconds) continue;
    const std::string_view key = running_->key_;
    log_.Warning(StrCat(
        "The ", running_->callback_, " callback of module type '", running_->type_,
        "' has not returned after ", kPatienceSeconds, " seconds",
        key.data() == nullptr ? "" : ", key " + node::QuoteArg(key.substr(0, kKeyShownMax))));
  }
}

}  // namespace slotmesh::modules
