// A field that every initialiser of its struct must name.
//
// Required<T> holds a T and has no default constructor. An aggregate initialiser that omits such a
// field does not compile, where a plain field would silently be zero.
#ifndef SLOTMESH_ADMIN_MONITORING_REQUIRED_H_
#define SLOTMESH_ADMIN_MONITORING_REQUIRED_H_

#include <concepts>
#include <utility>

namespace slotmesh::admin {

template <typename T>
class Required {
 public:
  Required() = delete;
  // Implicit, so that `.field = value` reads as it does for a plain field.
  template <typename U = T>
  requires(!std::same_as<U, Required> && std::convertible_to<U, T>) Required(U value)
      : value_(std::move(value)) {}

  operator const T&() const { return value_; }
  const T& operator*() const { return value_; }
  T& operator*() { return value_; }
  const T* operator->() const { return &value_; }
  T* operator->() { return &value_; }

 private:
  T value_;
};

}  // namespace slotmesh::admin

#endif  // SLOTMESH_ADMIN_MONITORING_REQUIRED_H_
