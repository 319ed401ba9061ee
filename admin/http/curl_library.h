// The functions of libcurl, loaded at their first use.
//
// Debian's libcurl needs about 30 further libraries, which a process that sends no HTTP request
// should neither map nor require. The library stays loaded. Thread-safe.
#ifndef SLOTMESH_ADMIN_HTTP_CURL_LIBRARY_H_
#define SLOTMESH_ADMIN_HTTP_CURL_LIBRARY_H_

#include <curl/curl.h>

#include "absl/status/statusor.h"

namespace slotmesh::admin {

struct CurlLibrary {
  // FAILED_PRECONDITION says what to install. A later call tries again.
  static absl::StatusOr<CurlLibrary> Load();

  decltype(&curl_easy_init) easy_init = nullptr;
  decltype(&curl_easy_cleanup) easy_cleanup = nullptr;
  decltype(&curl_easy_reset) easy_reset = nullptr;
  decltype(&curl_easy_setopt) easy_setopt = nullptr;
  decltype(&curl_easy_perform) easy_perform = nullptr;
  decltype(&curl_easy_getinfo) easy_getinfo = nullptr;
  decltype(&curl_easy_strerror) easy_strerror = nullptr;
  decltype(&curl_slist_append) slist_append = nullptr;
  decltype(&curl_slist_free_all) slist_free_all = nullptr;
};

}  // namespace slotmesh::admin

#endif  // SLOTMESH_ADMIN_HTTP_CURL_LIBRARY_H_
