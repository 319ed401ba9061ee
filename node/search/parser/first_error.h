// Remembers the first error of a parser or a job. The code continues with harmless values after an
// error, so only its loops need to check. Thread-compatible.
#ifndef SLOTMESH_NODE_SEARCH_PARSER_FIRST_ERROR_H_
#define SLOTMESH_NODE_SEARCH_PARSER_FIRST_ERROR_H_

#include <string_view>
#include <utility>

#include "absl/status/status.h"
#include "slots/base/strings.h"

namespace slotmesh::node::search {

class FirstError {
 public:
  bool ok() const { return status_.ok(); }
  const absl::Status& status() const { return status_; }

  template <typename... Parts>
  // NOLINTNEXTLINE(performance-unnecessary-value-param): literals of all lengths share one copy.
  [[gnu::cold, gnu::noinline]] void Fail(Parts... parts) {
    if (ok()) status_ = absl::InvalidArgumentError(StrCat(parts...).substr(0, kMessageBytesMax));
  }
  void Update(const absl::Status& status) { status_.Update(status); }
  // Names a feature of RediSearch that slotmesh lacks.
  template <typename... Parts>
  void Refuse(Parts... feature) {
    Fail(std::move(feature)..., " is not supported by the built-in search");
  }
  // Fails and returns false if `count` exceeds `max`.
  bool CheckLimit(size_t count, size_t max, std::string_view things) {
    if (count > max) Fail("Too many ", things, ": the limit is ", max);
    return count <= max;
  }

 private:
  static constexpr size_t kMessageBytesMax = 512;  // Messages quote the client's words.

  absl::Status status_;
};

}  // namespace slotmesh::node::search

#endif  // SLOTMESH_NODE_SEARCH_PARSER_FIRST_ERROR_H_
