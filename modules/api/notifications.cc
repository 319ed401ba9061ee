// Keyspace notifications: modules hear of them within the write, send their own, and put off what
// they want to write to the end of the command's unit.
#include <algorithm>
#include <deque>
#include <memory>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "absl/container/flat_hash_set.h"
#include "absl/container/node_hash_set.h"
#include "modules/api/groups.h"
#include "modules/api/text.h"
#include "modules/context.h"
#include "modules/ignored_expiry.h"
#include "modules/modules.h"
#include "modules/process.h"
#include "modules/string.h"
#include "node/engine/notify.h"
#include "node/engine/request_filter.h"
#include "node/journal/journal.h"
#include "slots/base/strings.h"

namespace slotmesh::modules {
namespace {

constexpr int kAllClasses = (REDISMODULE_NOTIFY_ARRAY << 1) - 1;

// One of the two callbacks is set.
struct Subscription {
  bool operator==(const Subscription&) const = default;

  Module* module = nullptr;
  int types = 0;
  int flags = 0;  // REDISMODULE_NOTIFY_FLAG_*
  RedisModuleNotificationFunc callback = nullptr;
  RedisModuleNotificationWithSubkeysFunc with_subkeys = nullptr;
};

class NotificationPart : public ModulePart, public node::NotifyListener, public node::UnitEnd {
 public:
  explicit NotificationPart(Modules& modules) : modules_(modules) {}
  ~NotificationPart() override {
    ReleaseKeys();
    modules_.engine().unit_end = nullptr;
    modules_.engine().notifier.set_module_listener(nullptr, 0);
  }

  void Forget(Module& module) override {
    RemoveIf([&](const Subscription& one) { return one.module == &module; });
    for (std::deque<Job>* queue : {&jobs_, &key_jobs_}) {
      for (Job& job : *queue) {
        if (job.module == &module) Free(job);
      }
      std::erase_if(*queue, [&](const Job& job) { return job.module == &module; });
    }
    warned_.erase(&module);
  }

  void Subscribe(const Subscription& subscription) {
    if (subscription.module != nullptr) subscription.module->follows_keys = true;
    subscribers_.push_back({subscription});
    Attach();
  }
  // False if nothing matched. A callback may call this, so removed subscribers stay in place for
  // now.
  bool RemoveIf(absl::FunctionRef<bool(const Subscription&)> matches) {
    bool any = false;
    for (Subscriber& one : subscribers_) {
      if (!matches(one)) continue;
      one.types = 0;
      any = true;
    }
    Attach();
    return any;
  }

  void OnEvent(const node::KeyEvent& original) override {
    // A loaded key's name lies in its entry, which a subscriber may delete.
    node::KeyEvent event = original;
    std::string name;
    if (event.kind == node::kNotifyLoaded) event.key = name = event.key;
    for (size_t i = 0; i < subscribers_.size(); ++i) Tell(i, event);
    // No command ends behind an event of active expiry or of a loading file.
    if (!key_jobs_.empty() && modules_.engine().running.context == nullptr &&
        !modules_.runs_module_code()) {
      RunBetweenCommands();
    }
  }

  void OnTrimmed(int database, std::string_view key) {
    constexpr auto kTrimmed = static_cast<node::NotifyFlag>(REDISMODULE_NOTIFY_KEY_TRIMMED);
    for (size_t i = 0; i < subscribers_.size(); ++i) {
      if ((subscribers_[i].types & kTrimmed) != 0 && !subscribers_[i].module->is_valkey()) {
        Tell(i, {kTrimmed, "key_trimmed", key, database});
      } else {
        Tell(i, {node::kNotifyGeneric, "del", key, database});
      }
    }
  }

  // A module's own event. Subscribers get `event.name`, a C string, at the module's address.
  void Send(node::Notifier& notifier, const node::KeyEvent& event) {
    const char* const outer = std::exchange(sent_name_, event.name.data());
    notifier.Notify(event);
    sent_name_ = outer;
  }

  struct Job {
    Module* module = nullptr;
    RedisModulePostNotificationJobFunc function = nullptr;
    void* data = nullptr;
    void (*free_data)(void* data) = nullptr;
    int database = 0;
    RedisModulePostNotifyJobPerKeyFunc key_function = nullptr;  // Set instead of `function`.
    std::string key;                                            // For `key_function`.
    uint64_t number = 0;                                        // Orders the jobs of both queues.
  };
  bool notifies() const { return depth_ > 0; }
  // A job runs for each write, so a warning for each mistake would flood the log.
  void WarnOnce(RedisModuleCtx& ctx, std::string_view text) {
    if (warned_.insert(ctx.module).second) ctx.LogWarning(text);
  }
  void Add(Job job) {
    FollowUnits();
    // Where nobody ends a unit (a key that expires by itself) the next turn of the loop does.
    if (!std::exchange(posted_, true)) {
      modules_.host().post([this] {
        posted_ = false;
        if (!pending()) return;
        modules_.RunOutsideRequests([this] {
          const node::JournalScope unit(modules_.engine().journal);
          Run();
        });
      });
    }
    job.number = ++jobs_added_;
    (job.key_function == nullptr ? jobs_ : key_jobs_).push_back(std::move(job));
  }
  // UnitEnd.
  bool pending() const override {
    return (!jobs_.empty() || !key_jobs_.empty() || !keys_.empty()) && !running_;
  }
  void Run() override {
    running_ = true;
    while (!jobs_.empty() || !key_jobs_.empty()) {
      if (jobs_.empty() ||
          (!key_jobs_.empty() && key_jobs_.front().number < jobs_.front().number)) {
        RunFirstKeyJob();
        continue;
      }
      Job job = std::move(jobs_.front());
      jobs_.pop_front();
      modules_.CallBack(job.module, [&](RedisModuleCtx& ctx) {
        ctx.database = job.database;
        job.function(&ctx, job.data);
      });
      Free(job);
    }
    ReleaseKeys();
    running_ = false;
  }
  void RunBetweenCommands() override {
    if (running_ || notifies()) return;
    running_ = true;
    while (!key_jobs_.empty()) RunFirstKeyJob();
    running_ = false;
  }

 private:
  struct Subscriber : Subscription {
    int active = 0;  // Calls of its callback that are under way.
  };

  // Modules compare event names by address, so each name has one address for good.
  const char* Intern(std::string_view name) {
    if (name.data() == sent_name_) return sent_name_;
    const auto found = names_.find(ToAbsl(name));
    return (found != names_.end() ? found : names_.emplace(name).first)->c_str();
  }

  void Tell(size_t index, const node::KeyEvent& event) {
    const Subscriber subscriber = subscribers_[index];
    const int types = subscriber.types & static_cast<int>(event.kind);
    if (types == 0) return;
    // A module hears nothing of what it does itself in here, unless it wants to.
    if (subscriber.active > 0 && !subscriber.module->HasOption(Module::kNestedNotifications)) {
      return;
    }
    if ((subscriber.flags & REDISMODULE_NOTIFY_FLAG_SUBKEYS_REQUIRED) != 0 &&
        event.fields.empty()) {
      return;
    }
    // A key that expired now would be freed under the command that is changing it.
    const IgnoredExpiry ignored(modules_.engine().keyspace);
    ++subscribers_[index].active;
    ++depth_;
    // An event of several classes comes as the first that the module has asked for.
    Call(subscriber, types & -types, event);
    --depth_;
    --subscribers_[index].active;
  }

  void Call(const Subscription& to, int type, const node::KeyEvent& event) {
    const node::RunningCommand trigger = modules_.engine().running;
    RedisModuleCtx ctx(modules_, to.module, RedisModuleCtx::Kind::kCallback, nullptr);
    ctx.database = event.database;
    if (trigger.context != nullptr) ctx.trigger = &trigger;
    auto* key = new RedisModuleString(event.key);
    const node::JournalScope unit(modules_.engine().journal);
    modules_.TouchKeyspace();
    if (to.callback != nullptr) {
      (void)to.callback(&ctx, type, Intern(event.name), key);
    } else {
      std::vector<std::string_view> fields;
      for (size_t i = 0; i < event.fields.words.size(); i += event.fields.step) {
        fields.push_back(event.fields.words[i]);
      }
      RedisModuleString** subkeys = modules_.arg_frames().Push(fields);
      to.with_subkeys(&ctx, type, Intern(event.name), key, fields.empty() ? nullptr : subkeys,
                      static_cast<int>(fields.size()));
      modules_.arg_frames().Pop();
    }
    ctx.FreeTracked();
    modules_.TouchKeyspace();
    if (ctx.trigger == nullptr || type == REDISMODULE_NOTIFY_LOADED) return key->Release();
    FollowUnits();
    keys_.push_back(key);
  }

  // Called with the first work, so that a server without such modules never asks pending().
  void FollowUnits() { modules_.engine().unit_end = this; }

  void RunFirstKeyJob() {
    Job job = std::move(key_jobs_.front());
    key_jobs_.pop_front();
    // The job must not change the keyspace, so the keys that it opens do not expire.
    const IgnoredExpiry ignored(modules_.engine().keyspace);
    auto* key = new RedisModuleString(std::move(job.key));
    modules_.TouchKeyspace();
    modules_.set_runs_key_job(true);
    modules_.CallBack(job.module, [&](RedisModuleCtx& ctx) {
      ctx.database = job.database;
      job.key_function(&ctx, key, job.data);
    });
    modules_.set_runs_key_job(false);
    key->Release();
    Free(job);
  }

  void ReleaseKeys() {
    for (RedisModuleString* key : keys_) key->Release();
    keys_.clear();
  }

  static void Free(Job& job) {
    if (job.free_data != nullptr) job.free_data(job.data);
  }

  void Attach() {
    if (depth_ == 0) {
      std::erase_if(subscribers_, [](const Subscriber& one) { return one.types == 0; });
    }
    uint32_t classes = 0;
    for (const Subscriber& one : subscribers_) classes |= static_cast<uint32_t>(one.types);
    modules_.engine().notifier.set_module_listener(subscribers_.empty() ? nullptr : this, classes);
  }

  Modules& modules_;
  std::vector<Subscriber> subscribers_;
  int depth_ = 0;  // Callbacks that are under way.
  absl::node_hash_set<std::string> names_;
  const char* sent_name_ = nullptr;
  // Key names live until the command ends: modules keep that of rename_from until rename_to.
  std::vector<RedisModuleString*> keys_;
  std::deque<Job> jobs_;
  std::deque<Job> key_jobs_;  // Of AddPostNotificationJobForKey.
  uint64_t jobs_added_ = 0;
  absl::flat_hash_set<const Module*> warned_;
  bool posted_ = false;  // A task that runs the remaining jobs is waiting for the loop.
  bool running_ = false;
};

int SubscribeToKeyspaceEvents(RedisModuleCtx* ctx, int types,
                              RedisModuleNotificationFunc callback) noexcept {
  ctx->modules.part<NotificationPart>().Subscribe(
      {.module = ctx->module, .types = types, .callback = callback});
  return REDISMODULE_OK;
}

int SubscribeToKeyspaceEventsWithSubkeys(RedisModuleCtx* ctx, int types, int flags,
                                         RedisModuleNotificationWithSubkeysFunc callback) noexcept {
  ctx->modules.part<NotificationPart>().Subscribe(
      {.module = ctx->module, .types = types, .flags = flags, .with_subkeys = callback});
  return REDISMODULE_OK;
}

int Unsubscribe(RedisModuleCtx* ctx, Subscription subscription) {
  if (ctx == nullptr) return REDISMODULE_ERR;
  subscription.module = ctx->module;
  const bool removed = ctx->modules.part<NotificationPart>().RemoveIf(
      [&](const Subscription& one) { return one == subscription; });
  return removed ? REDISMODULE_OK : REDISMODULE_ERR;
}
int UnsubscribeFromKeyspaceEvents(RedisModuleCtx* ctx, int types,
                                  RedisModuleNotificationFunc callback) noexcept {
  return Unsubscribe(ctx, {.types = types, .callback = callback});
}
int UnsubscribeFromKeyspaceEventsWithSubkeys(
    RedisModuleCtx* ctx, int types, int flags,
    RedisModuleNotificationWithSubkeysFunc callback) noexcept {
  return Unsubscribe(ctx, {.types = types, .flags = flags, .with_subkeys = callback});
}

int NotifyKeyspaceEventWithSubkeys(RedisModuleCtx* ctx, int type, const char* event,
                                   RedisModuleString* key, RedisModuleString** subkeys,
                                   int count) noexcept {
  if (ctx->modules.runs_key_job()) {
    WarnOfCallInKeyJob(*ctx, "NotifyKeyspaceEvent");
    return REDISMODULE_ERR;
  }
  const std::vector<std::string_view> fields = ViewsOf(subkeys, subkeys == nullptr ? 0 : count);
  // Kept: a listener's own strings may be this one.
  key->Retain();
  ctx->modules.part<NotificationPart>().Send(
      ctx->engine().notifier,
      {static_cast<node::NotifyFlag>(type), event, key->view(), ctx->database, {fields}});
  key->Release();
  return REDISMODULE_OK;
}
int NotifyKeyspaceEvent(RedisModuleCtx* ctx, int type, const char* event,
                        RedisModuleString* key) noexcept {
  return NotifyKeyspaceEventWithSubkeys(ctx, type, event, key, nullptr, 0);
}

int GetNotifyKeyspaceEvents() noexcept {
  return static_cast<int>(TheModules().engine().config.notify_keyspace_events);
}
int GetKeyspaceNotificationFlagsAll() noexcept { return kAllClasses; }

int AddPostNotificationJob(RedisModuleCtx* ctx, RedisModulePostNotificationJobFunc callback,
                           void* data, void (*free_data)(void*)) noexcept {
  const node::Engine& engine = ctx->engine();
  const bool read_only = engine.replication.is_replica && engine.config.replica_read_only;
  if (engine.loading.active || read_only) return REDISMODULE_ERR;
  ctx->modules.part<NotificationPart>().Add({.module = ctx->module,
                                             .function = callback,
                                             .data = data,
                                             .free_data = free_data,
                                             .database = ctx->database});
  return REDISMODULE_OK;
}

// Such a job changes only what each node derives itself, so it also runs on replicas and in a load.
int AddPostNotificationJobForKey(RedisModuleCtx* ctx, RedisModulePostNotifyJobPerKeyFunc callback,
                                 RedisModuleString* key, void* data,
                                 void (*free_data)(void*)) noexcept {
  auto& part = ctx->modules.part<NotificationPart>();
  if (!part.notifies()) {
    part.WarnOnce(*ctx, "AddPostNotificationJobForKey is refused outside a keyspace notification.");
    return REDISMODULE_ERR;
  }
  if (callback == nullptr || key == nullptr) return REDISMODULE_ERR;
  part.Add({.module = ctx->module,
            .data = data,
            .free_data = free_data,
            .database = ctx->database,
            .key_function = callback,
            .key = std::string(key->view())});
  return REDISMODULE_OK;
}

const ApiEntry kNotificationFunctions[] = {
    {"SubscribeToKeyspaceEvents", &SubscribeToKeyspaceEvents},
    {"NotifyKeyspaceEvent", &NotifyKeyspaceEvent},
    {"GetNotifyKeyspaceEvents", &GetNotifyKeyspaceEvents},
    {"GetKeyspaceNotificationFlagsAll", &GetKeyspaceNotificationFlagsAll},
    {"AddPostNotificationJob", &AddPostNotificationJob},
    {"AddPostNotificationJobForKey", &AddPostNotificationJobForKey},
    {"SubscribeToKeyspaceEventsWithSubkeys", &SubscribeToKeyspaceEventsWithSubkeys},
    {"UnsubscribeFromKeyspaceEvents", &UnsubscribeFromKeyspaceEvents},
    {"UnsubscribeFromKeyspaceEventsWithSubkeys", &UnsubscribeFromKeyspaceEventsWithSubkeys},
    {"NotifyKeyspaceEventWithSubkeys", &NotifyKeyspaceEventWithSubkeys},
};

}  // namespace

ApiGroup NotificationFunctions() { return kNotificationFunctions; }

// The keys' jobs run at once, because a command or a save may be waiting for a complete index.
void NotifyModules(Modules& modules, const node::KeyEvent& event) {
  auto& part = modules.part<NotificationPart>();
  part.OnEvent(event);
  part.RunBetweenCommands();
}

void NotifyKeyTrimmed(Modules& modules, int database, std::string_view key) {
  auto& part = modules.part<NotificationPart>();
  part.OnTrimmed(database, key);
  part.RunBetweenCommands();
}

void WarnOfCallInKeyJob(RedisModuleCtx& ctx, std::string_view function) {
  ctx.modules.part<NotificationPart>().WarnOnce(
      ctx, StrCat(function, " is refused in a job of AddPostNotificationJobForKey."));
}

void AddNotificationPart(Modules& modules) {
  modules.AddPart(std::make_unique<NotificationPart>(modules));
}

}  // namespace slotmesh::modules
