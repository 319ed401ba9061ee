#include "admin/store/store_failure.h"

#include <utility>

#include "absl/strings/cord.h"

namespace slotmesh::backup {
namespace {

constexpr char kStoreFailurePayload[] = "slotmesh/store-failure";

absl::Status Marked(absl::Status status) {
  if (absl::IsUnavailable(status)) status.SetPayload(kStoreFailurePayload, absl::Cord());
  return status;
}

template <typename Value>
absl::StatusOr<Value> Marked(absl::StatusOr<Value> result) {
  if (result.ok()) return result;
  return Marked(result.status());
}

class MarkingStore final : public ObjectStore {
 public:
  explicit MarkingStore(std::unique_ptr<ObjectStore> store) : store_(std::move(store)) {}

  absl::Status Put(const std::string& name, std::string_view bytes) override {
    return Marked(store_->Put(name, bytes));
  }
  absl::StatusOr<std::string> Get(const std::string& name) override {
    return Marked(store_->Get(name));
  }
  absl::StatusOr<bool> Has(const std::string& name) override { return Marked(store_->Has(name)); }
  absl::StatusOr<std::vector<std::string>> List(const std::string& folder) override {
    return Marked(store_->List(folder));
  }
  absl::Status Delete(const std::string& name) override { return Marked(store_->Delete(name)); }
  std::string Locate(const std::string& name) const override { return store_->Locate(name); }

 private:
  const std::unique_ptr<ObjectStore> store_;
};

}  // namespace

std::unique_ptr<ObjectStore> WithMarkedFailures(std::unique_ptr<ObjectStore> store) {
  return std::make_unique<MarkingStore>(std::move(store));
}

bool IsStoreFailure(const absl::Status& status) {
  return status.GetPayload(kStoreFailurePayload).has_value();
}

}  // namespace slotmesh::backup
