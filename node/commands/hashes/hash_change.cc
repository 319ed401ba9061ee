#include "node/commands/hashes/hash_change.h"

namespace slotmesh::node {

void HashChange::Make(uint64_t fields) {
  if (hash_ == nullptr) {
    made_ = std::make_unique<Hash>();
    hash_ = made_.get();
  }
  hash_->Expect(fields, ctx_.engine().type_settings);
}

bool HashChange::Put(std::string_view field, std::string_view value,
                     const Hash::PutOptions& options) {
  changed_ = true;
  const uint64_t size = had_expiring_ ? hash_->size() : 0;
  const bool is_new = hash_->Put(field, value, options, clock_, ctx_.engine().type_settings);
  if (had_expiring_ && is_new && hash_->size() == size) replaced_.push_back(field);
  return is_new;
}

bool HashChange::Remove(std::string_view field, bool expired_too) {
  FieldClock clock = clock_;
  if (expired_too) clock.hide_expired = false;
  const bool removed = hash_->Remove(field, clock, ctx_.engine().type_settings);
  changed_ = changed_ || removed;
  return removed;
}

void HashChange::SetExpiry(std::string_view field, UnixMillis expiry) {
  changed_ = true;
  hash_->SetExpiry(field, expiry, clock_, ctx_.engine().type_settings);
}

void HashChange::Commit(std::initializer_list<std::string_view> events, const EventFields& fields) {
  const bool emptied = hash_->empty();
  if (made_ == nullptr) {
    if (changed_) {
      if (had_expiring_ || hash_->expiring() > 0) ctx_.db().PartsChanged(ref_, had_expiring_);
      ctx_.db().SignalModified(key_);
      if (emptied) ctx_.db().Delete(key_, ctx_.now_ms());
    }
  } else if (!emptied) {
    InsertObject(ctx_, key_, made_.release());
  } else {
    ctx_.Notify(kNotifyNew, "new", key_.bytes);  // It is gone again at once.
  }
  if (!replaced_.empty()) {
    ctx_.engine().stats.expired_fields += replaced_.size();
    ctx_.Notify(kNotifyHash, "hexpired", key_.bytes, {replaced_});
  }
  for (const std::string_view event : events) ctx_.Notify(kNotifyHash, event, key_.bytes, fields);
  if (emptied) ctx_.Notify(kNotifyGeneric, "del", key_.bytes);
}

}  // namespace slotmesh::node
