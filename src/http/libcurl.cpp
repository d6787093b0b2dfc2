#include "http/libcurl.h"

#include <dlfcn.h>

#include <bit>
#include <string>

#include "base/error.h"

namespace kcluster {
namespace {

[[noreturn]] void throw_load_error() {
  const char* why = ::dlerror();  // NOLINT(concurrency-mt-unsafe): glibc keeps it for each thread
  throw Error(std::string("cannot load libcurl: ") + (why == nullptr ? "unknown error" : why),
              "install it: apt-get install -y libcurl4");
}

template <class Function>
void find_function(void* library, const char* name, Function& function) {
  function = std::bit_cast<Function>(::dlsym(library, name));
  if (function == nullptr) throw_load_error();
}

Libcurl load_libcurl() {
  void* library = ::dlopen("libcurl.so.4", RTLD_LAZY);
  if (library == nullptr) throw_load_error();
  Libcurl loaded;
  find_function(library, "curl_version_info", loaded.version_info);
  find_function(library, "curl_easy_init", loaded.easy_init);
  find_function(library, "curl_easy_cleanup", loaded.easy_cleanup);
  find_function(library, "curl_easy_reset", loaded.easy_reset);
  find_function(library, "curl_easy_setopt", loaded.easy_setopt);
  find_function(library, "curl_easy_getinfo", loaded.easy_getinfo);
  find_function(library, "curl_easy_perform", loaded.easy_perform);
  find_function(library, "curl_easy_strerror", loaded.easy_strerror);
  find_function(library, "curl_slist_append", loaded.slist_append);
  find_function(library, "curl_slist_free_all", loaded.slist_free_all);
  decltype(&curl_global_init) initialize = nullptr;
  find_function(library, "curl_global_init", initialize);
  if (const auto code = initialize(CURL_GLOBAL_DEFAULT); code != CURLE_OK)
    throw Error(std::string("cannot initialize libcurl: ") + loaded.easy_strerror(code));
  return loaded;
}

}  // namespace

const Libcurl& libcurl() {
  static const Libcurl loaded = load_libcurl();
  return loaded;
}

}  // namespace kcluster
