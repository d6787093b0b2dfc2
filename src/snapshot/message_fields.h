#pragma once
#include <cstdint>
#include <map>
#include <string_view>
#include <vector>

#include "snapshot/message.h"

namespace kcluster {

/// The fields of a protobuf message, by their numbers. It points into the message's bytes. An
/// absent field reads as zero or as empty.
class MessageFields {
 public:
  explicit MessageFields(std::string_view message)
      : is_valid_(read_message(
            message, [this](std::uint64_t field, std::uint64_t value) { numbers_[field] = value; },
            [this](std::uint64_t field, std::string_view text) {
              texts_[field].push_back(text);
            })) {}

  bool is_valid() const { return is_valid_; }

  std::int64_t number(unsigned field) const {
    const auto found = numbers_.find(field);
    return found == numbers_.end() ? 0 : static_cast<std::int64_t>(found->second);
  }
  std::vector<std::string_view> repeated(unsigned field) const {
    const auto found = texts_.find(field);
    return found == texts_.end() ? std::vector<std::string_view>{} : found->second;
  }
  std::string_view bytes(unsigned field) const {
    const auto found = texts_.find(field);
    return found == texts_.end() ? std::string_view() : found->second.back();
  }
  bool has_bytes(unsigned field) const { return texts_.contains(field); }
  MessageFields message(unsigned field) const { return MessageFields(bytes(field)); }

 private:
  std::map<std::uint64_t, std::uint64_t> numbers_;
  std::map<std::uint64_t, std::vector<std::string_view>> texts_;
  bool is_valid_;  ///< last, since reading the message fills the maps
};

}  // namespace kcluster
