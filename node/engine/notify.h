// Where handlers send keyspace notifications.
//
// Listeners hear of an event if `notify-keyspace-events` enables its class (NotifyFlag, config.h).
// Publishing itself is the listener's (pub/sub, modules). Engine thread only.
//
// What the keyspace notices in the middle of a command (a new key, one that was overwritten) is
// noted there. Listeners hear of it before the command's next event, or when the command is done.
#ifndef SLOTMESH_NODE_ENGINE_NOTIFY_H_
#define SLOTMESH_NODE_ENGINE_NOTIFY_H_

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "node/config/config.h"
#include "node/resp/args.h"

namespace slotmesh::node {

// Fields of a hash, as they stand in a request: every `step`-th of the words.
struct EventFields {
  Args words;
  size_t step = 1;

  bool empty() const { return words.empty(); }
};

struct KeyEvent {
  NotifyFlag kind;  // An event of several classes has all their bits.
  std::string_view name;
  std::string_view key;
  int database = 0;
  EventFields fields = {};  // Those that the event is about; none if it is about the key.
};

class NotifyListener {
 public:
  virtual ~NotifyListener() = default;
  virtual void OnEvent(const KeyEvent& event) = 0;
};

class Notifier {
 public:
  void set_listener(NotifyListener* listener) { listener_ = listener; }
  void set_classes(uint32_t classes) { classes_ = classes; }

  // Modules hear of these classes, whatever the setting says, and before anybody else. Null: they
  // do not.
  void set_module_listener(NotifyListener* listener, uint32_t classes) {
    module_listener_ = listener;
    module_classes_ = listener == nullptr ? 0 : classes;
  }

  // While this is not null, it gets the events instead of the listeners.
  void set_holder(NotifyListener* holder) { holder_ = holder; }

  void Notify(const KeyEvent& event) {
    if (!AnybodyHears(event.kind) && noted_.empty()) return;
    TellNoted();
    Tell(event);
  }
  void Notify(NotifyFlag kind, std::string_view event, std::string_view key, int database) {
    Notify({kind, event, key, database});
  }
  // `event` is a constant.
  void Note(NotifyFlag kind, std::string_view event, std::string_view key, int database) {
    if (AnybodyHears(kind)) noted_.push_back({kind, event, std::string(key), database});
  }
  // After each command.
  void TellNoted() {
    if (!noted_.empty()) [[unlikely]]
      TellNotedSlow();
  }
  bool AnybodyHears(NotifyFlag kind) const { return ((classes_ | module_classes_) & kind) != 0; }
  bool modules_listen() const { return module_classes_ != 0; }
  bool modules_hear(NotifyFlag kind) const { return (module_classes_ & kind) != 0; }

 private:
  struct Noted {
    NotifyFlag kind;
    std::string_view event;
    std::string key;
    int database;
  };

  void TellNotedSlow() {
    // Listeners may make more keys.
    for (const Noted& noted : std::exchange(noted_, {})) {
      Tell({noted.kind, noted.event, noted.key, noted.database});
    }
  }
  void Tell(const KeyEvent& event) {
    if (holder_ != nullptr) return holder_->OnEvent(event);
    if ((module_classes_ & event.kind) != 0) module_listener_->OnEvent(event);
    if ((classes_ & event.kind) != 0 && listener_ != nullptr) listener_->OnEvent(event);
  }

  uint32_t classes_ = 0;
  NotifyListener* listener_ = nullptr;
  uint32_t module_classes_ = 0;
  NotifyListener* module_listener_ = nullptr;
  NotifyListener* holder_ = nullptr;
  std::vector<Noted> noted_;
};

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_ENGINE_NOTIFY_H_
