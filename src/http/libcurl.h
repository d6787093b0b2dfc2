#pragma once
// The program runs with libcurl 7.76 and newer, whichever compiled it: it uses only what those
// have, also where later versions deprecate that.
#define CURL_DISABLE_DEPRECATION
#include <curl/curl.h>

namespace kcluster {

/// libcurl is loaded at the first request, not when the program starts. Debian's standard
/// installation lacks it, and kcluster has to start there to look at the machine and install it.
struct Libcurl {
  decltype(&curl_version_info) version_info = nullptr;
  decltype(&curl_easy_init) easy_init = nullptr;
  decltype(&curl_easy_cleanup) easy_cleanup = nullptr;
  decltype(&curl_easy_reset) easy_reset = nullptr;
  decltype(&curl_easy_setopt) easy_setopt = nullptr;
  decltype(&curl_easy_getinfo) easy_getinfo = nullptr;
  decltype(&curl_easy_perform) easy_perform = nullptr;
  decltype(&curl_easy_strerror) easy_strerror = nullptr;
  decltype(&curl_slist_append) slist_append = nullptr;
  decltype(&curl_slist_free_all) slist_free_all = nullptr;
};

/// Throws Error if the library cannot be loaded; the next call tries again.
const Libcurl& libcurl();

}  // namespace kcluster
