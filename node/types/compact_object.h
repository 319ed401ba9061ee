// CompactObject: the base of lists, sets, sorted sets and hashes. Such an object is one word, which
// an entry stores in place of a pointer to it. A small value then needs only one allocation.
//
//   kind (8 bits) | form (8) | address (48)
//
// The derived class numbers its forms. In each form the address is either that of a large structure
// (Hold, Held), or the one pointer that a container such as Listpack consists of (Emplace, Read,
// Write, Destroy). Thread safety is that of any Object.
#ifndef SLOTMESH_NODE_TYPES_COMPACT_OBJECT_H_
#define SLOTMESH_NODE_TYPES_COMPACT_OBJECT_H_

#include <cstddef>
#include <cstdint>
#include <cstring>
#include <memory>
#include <new>
#include <string_view>
#include <type_traits>
#include <utility>

#include "node/data/prefetch.h"
#include "node/types/value_type.h"

namespace slotmesh::node {

class CompactObject : public Object {
 public:
  // Frees the object's own allocation. The word then owns the value.
  static uintptr_t ToWord(Object* object) {
    const uintptr_t word = static_cast<CompactObject*>(object)->word_;
    ::operator delete(object);
    return word;
  }
  // The reverse of ToWord.
  static Object* FromWord(uintptr_t word) { return new CompactObject(word); }

  // Asks for the start of the contents, which is all of most small values.
  void Prefetch() const {
    constexpr size_t kLines = 3;
    constexpr size_t kCacheLine = 64;
    for (size_t line = 0; line < kLines; ++line) node::Prefetch(&Held<char>() + line * kCacheLine);
  }

  // Presents the address as the container T while it lives, usually for one expression. Nothing
  // else may change the object meanwhile. With a mutable T, it stores the new address at its end.
  template <typename T>
  class Borrowed {
   public:
    using Word = std::conditional_t<std::is_const_v<T>, const uintptr_t, uintptr_t>;

    explicit Borrowed(Word& word) : word_(word) {
      const uintptr_t address = word & kAddressMask;
      std::memcpy(storage_, &address, sizeof(address));
    }
    ~Borrowed() {
      if constexpr (!std::is_const_v<T>) {
        uintptr_t address = 0;
        std::memcpy(&address, storage_, sizeof(address));
        word_ = (word_ & ~kAddressMask) | address;
      }
    }
    Borrowed(const Borrowed&) = delete;
    Borrowed& operator=(const Borrowed&) = delete;

    T* operator->() { return reinterpret_cast<T*>(storage_); }
    T& operator*() { return *operator->(); }

   private:
    static_assert(sizeof(T) == sizeof(uintptr_t));

    Word& word_;
    alignas(T) std::byte storage_[sizeof(T)];
  };
  template <typename T>
  using Reading = Borrowed<const T>;

 protected:
  // The derived constructor must call Hold or Emplace.
  explicit CompactObject(ValueKind kind) : Object(static_cast<uintptr_t>(kind) << kKindShift) {}

  uint8_t form_number() const { return static_cast<uint8_t>(word_ >> kFormShift); }
  template <typename Form>
  void set_form(Form form) {
    word_ = (word_ & ~kFormMask) | static_cast<uintptr_t>(form) << kFormShift;
  }

  // Hold and Emplace do not free the previous contents.
  template <typename Form>
  void Hold(Form form, void* structure) {
    word_ = (word_ & ~kAddressMask) | reinterpret_cast<uintptr_t>(structure);
    set_form(form);
  }
  template <typename T>
  T& Held() const {
    return *reinterpret_cast<T*>(word_ & kAddressMask);  // NOLINT(performance-no-int-to-ptr)
  }

  template <typename T, typename Form, typename... Arguments>
  void Emplace(Form form, Arguments&&... arguments) {
    std::construct_at(&*Write<T>(), std::forward<Arguments>(arguments)...);
    set_form(form);
  }
  template <typename T>
  Reading<T> Read() const {
    return Reading<T>(word_);
  }
  template <typename T>
  Borrowed<T> Write() {
    return Borrowed<T>(word_);
  }
  template <typename T>
  void Destroy() {
    std::destroy_at(&*Read<T>());
  }

 private:
  static constexpr int kFormShift = 48;
  static constexpr uintptr_t kAddressMask = (uintptr_t{1} << kFormShift) - 1;
  static constexpr uintptr_t kFormMask = uintptr_t{0xff} << kFormShift;

  explicit CompactObject(uintptr_t word) : Object(word) {}
};

// The type of a CompactObject. Its Relocate() never moves the object's word.
class CompactType : public ValueType {
 public:
  // Like Free(), for an object without an allocation of its own.
  virtual void Destroy(Object& object) const = 0;
};

// The methods that are the same for each class T that derives from CompactObject.
template <typename T>
class CompactTypeFor : public CompactType {
 public:
  ValueKind kind() const final { return T::kKind; }
  std::string_view name() const final { return KindName(T::kKind); }
  void Free(Object* object) const final { delete static_cast<T*>(object); }
  void Destroy(Object& object) const final { static_cast<T&>(object).~T(); }
  size_t MemoryUsage(const Object& object, size_t /*samples*/) const final {
    return Of(object).MemoryUsage();
  }
  Object* Copy(const Object& object) const final { return Of(object).Copy(); }
  void Serialise(const Object& object, RdbWriter& writer) const final {
    SerialPlace place;
    (void)SerialisePart(object, &place, SIZE_MAX, writer);
  }
  void Prefetch(const Object& object) const final { Of(object).Prefetch(); }

 protected:
  static const T& Of(const Object& object) {
    static_assert(sizeof(T) == sizeof(CompactObject));
    return static_cast<const T&>(object);
  }
};

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_TYPES_COMPACT_OBJECT_H_
