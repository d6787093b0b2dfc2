#pragma once
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <stop_token>
#include <string>
#include <string_view>
#include <vector>

#include "base/error.h"
#include "http/http.h"
#include "s3/access.h"

namespace kcluster {

/// The store has refused a request, or has not responded. It says nothing about an object's
/// content.
class StoreError : public Error {
 public:
  using Error::Error;
};

/// The credentials lack the right.
class StoreDenied : public StoreError {
 public:
  using StoreError::StoreError;
};

/// Object Lock or a retention policy protects the object.
class ObjectLocked : public StoreError {
 public:
  using StoreError::StoreError;
};

struct S3Object {
  std::string key;
  std::uint64_t size = 0;
  std::optional<Time> modified = {};  ///< by the store's clock
};

/// A bucket of an S3-compatible store. A request that may succeed later is sent three times; then,
/// and for every refusal, calls throw StoreError with the cause and its remedy.
class Bucket {
 public:
  using Dial = std::function<std::shared_ptr<Http>(const Endpoint&)>;
  /// Bytes so far, of how many. It may throw to end the transfer.
  using Progress = std::function<void(std::uint64_t, std::uint64_t)>;

  Bucket(const S3Access& access, std::string name, const Dial& dial, const Clock& clock,
         std::stop_token stop);

  /// The objects whose keys begin with the prefix and have no further slash.
  std::vector<S3Object> list(const std::string& prefix) const;

  /// Hands the object over in order, in pieces.
  void download(const S3Object& object, const std::function<void(std::string_view)>& take,
                const Progress& progress) const;

  /// In parts, a few at a time, so memory does not grow with the file, which must be shareable.
  /// The object appears only when it is whole.
  void upload(const std::string& key, const FileBytes& file, const Progress& progress);

  void put(const std::string& key, std::string text);
  void remove(const std::string& key);

  /// Frees the parts of interrupted uploads whose keys begin with the prefix and are `abandoned`.
  void abort_uploads(const std::string& prefix,
                     const std::function<bool(const std::string& key)>& abandoned);

 private:
  /// `doing` completes "cannot …".
  Response call(const std::string& doing, Request request) const;
  [[noreturn]] void refuse(const std::string& doing, const Response& response) const;
  std::string path_of(const std::string& key) const;
  std::string url_of(const std::string& key) const { return "s3://" + name_ + "/" + key; }
  std::string upload_parts(const std::string& key, const std::string& id, const FileBytes& file,
                           const Progress& progress);

  std::string name_, root_, credentials_;
  Endpoint endpoint_;
  std::shared_ptr<Http> http_;
  const Clock& clock_;
  std::stop_token stop_;
};

}  // namespace kcluster
