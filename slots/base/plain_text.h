// Turns arbitrary bytes, such as a log line or a name, into text.
//
// A Protobuf string must be UTF-8, and a terminal obeys control characters. A byte that is not
// allowed becomes "\xNN", as in redis-cli. Pure functions.
#ifndef SLOTMESH_SLOTS_BASE_PLAIN_TEXT_H_
#define SLOTMESH_SLOTS_BASE_PLAIN_TEXT_H_

#include <cstddef>
#include <string>
#include <string_view>

namespace slotmesh {

// The number of bytes of the first UTF-8 character of `bytes`. 0 if they start with none.
// REQUIRES: `bytes` is not empty.
size_t CharacterLength(std::string_view bytes);

// Escapes each byte that belongs to no UTF-8 character.
std::string ValidText(std::string_view bytes);

// As ValidText(), and also escapes the control characters except tab. The result is one line.
std::string PrintableText(std::string_view bytes);

}  // namespace slotmesh

#endif  // SLOTMESH_SLOTS_BASE_PLAIN_TEXT_H_
