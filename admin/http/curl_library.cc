#include "admin/http/curl_library.h"

#include <dlfcn.h>

#include "slots/base/strings.h"

namespace slotmesh::admin {
namespace {

constexpr char kCurlFile[] = "libcurl.so.4";  // bazel/packaging/libraries.py ships it.

template <typename Function>
bool FindFunction(void* library, const char* name, Function* function) {
  *function = reinterpret_cast<Function>(dlsym(library, name));
  return *function != nullptr;
}

}  // namespace

absl::StatusOr<CurlLibrary> CurlLibrary::Load() {
  void* const library = dlopen(kCurlFile, RTLD_NOW | RTLD_LOCAL);
  CurlLibrary curl;
  decltype(&curl_global_init) global_init = nullptr;
  const bool complete = library != nullptr &&
                        FindFunction(library, "curl_global_init", &global_init) &&
                        FindFunction(library, "curl_easy_init", &curl.easy_init) &&
                        FindFunction(library, "curl_easy_cleanup", &curl.easy_cleanup) &&
                        FindFunction(library, "curl_easy_reset", &curl.easy_reset) &&
                        FindFunction(library, "curl_easy_setopt", &curl.easy_setopt) &&
                        FindFunction(library, "curl_easy_perform", &curl.easy_perform) &&
                        FindFunction(library, "curl_easy_getinfo", &curl.easy_getinfo) &&
                        FindFunction(library, "curl_easy_strerror", &curl.easy_strerror) &&
                        FindFunction(library, "curl_slist_append", &curl.slist_append) &&
                        FindFunction(library, "curl_slist_free_all", &curl.slist_free_all);
  if (!complete) {
    return absl::FailedPreconditionError(
        StrCat("cannot load libcurl: ", dlerror(), ". Install it (libcurl4 on Debian)"));
  }
  // Older versions of this function are not thread-safe.
  static const CURLcode kStarted = global_init(CURL_GLOBAL_DEFAULT);
  if (kStarted == CURLE_OK) return curl;
  return absl::FailedPreconditionError(
      StrCat("cannot initialise libcurl: ", curl.easy_strerror(kStarted)));
}

}  // namespace slotmesh::admin
