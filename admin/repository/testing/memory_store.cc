#include "admin/repository/testing/memory_store.h"

#include <optional>
#include <string_view>
#include <vector>

namespace slotmesh::backup {
namespace {

class MemoryClient final : public ObjectStore {
 public:
  explicit MemoryClient(MemoryStore& store) : store_(store) {}

  absl::Status Put(const std::string& name, std::string_view bytes) override {
    if (!Request()) return Failure();
    store_.objects[name] = bytes;
    return store_.fails() ? Failure() : absl::OkStatus();
  }
  absl::StatusOr<std::string> Get(const std::string& name) override {
    if (!Request()) return Failure();
    const auto found = store_.objects.find(name);
    if (found == store_.objects.end()) return absl::NotFoundError(name + " is missing");
    return found->second;
  }
  absl::StatusOr<bool> Has(const std::string& name) override {
    if (!Request()) return Failure();
    return store_.objects.contains(name);
  }
  absl::StatusOr<std::vector<std::string>> List(const std::string& folder) override {
    if (!Request()) return Failure();
    const std::string prefix = folder.empty() ? "" : folder + "/";
    std::vector<std::string> names;
    for (auto one = store_.objects.lower_bound(prefix);
         one != store_.objects.end() && one->first.starts_with(prefix); ++one) {
      const std::string_view rest = std::string_view(one->first).substr(prefix.size());
      const std::string_view name = rest.substr(0, rest.find('/'));
      if (name.empty()) continue;
      if (names.empty() || names.back() != name) names.emplace_back(name);
    }
    store_.requests += names.size() / 1000;
    return names;
  }
  absl::Status Delete(const std::string& name) override {
    if (!Request()) return Failure();
    store_.objects.erase(name);
    return store_.fails() ? Failure() : absl::OkStatus();
  }
  std::string Locate(const std::string& name) const override { return name; }

 private:
  static absl::Status Failure() { return absl::UnavailableError("the store fails"); }
  bool Request() {
    ++store_.requests;
    return !store_.fails();
  }

  MemoryStore& store_;
};

}  // namespace

absl::StatusOr<Repository> MemoryStore::Open(const std::string& new_id) {
  return Repository::OpenIn([this] { return std::make_unique<MemoryClient>(*this); }, std::nullopt,
                            new_id);
}

}  // namespace slotmesh::backup
