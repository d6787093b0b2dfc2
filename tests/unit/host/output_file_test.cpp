#include "host/output_file.h"

#include <sys/stat.h>
#include <unistd.h>
#include <catch2/catch.hpp>

#include "host/memory_files.h"
#include "host/real_files.h"
#include "tests/support/temp_folder.h"

namespace kcluster {
namespace {

using Catch::Contains;

OutputKind note_output() {
  return {"a note", [](const FileBytes& bytes) { return first_bytes(bytes, 4) == "note"; }, {0644}};
}

class OutputDirectory {
 public:
  void write(const Path& path, std::string_view text = "note") {
    write_output(path, note_output(), text, files);
  }

  TempFolder root;
  RealFiles files{root.path()};
};

}  // namespace

TEST_CASE_METHOD(OutputDirectory, "an output replaces only an empty file, or one of its kind") {
  files.write("/a", "", {0644});
  write("/a", "note 1");
  write("/a", "note 2");
  CHECK(files.read("/a") == "note 2");
  files.write("/a", "a key", {0600});
  CHECK_THROWS_WITH(write("/a"), "/a exists, and is not a note");
  CHECK(files.read("/a") == "a key");
}

TEST_CASE_METHOD(OutputDirectory, "no output goes into etcd's data directory") {
  files.write("/data/etcd/member/snap/db", "note", {0600});
  files.link("/data/etcd/member", "/home/link");
  for (const char* path : {"/data/etcd/member/snap/db", "/data/etcd/new/a", "/home/link/wal/a"})
    CHECK_THROWS_WITH(write(path), Contains("is in etcd's data directory /data/etcd"));
  CHECK_NOTHROW(write("/data/a"));
}

TEST_CASE_METHOD(OutputDirectory, "an output goes where its links lead, also to a new file") {
  files.make_dir("/disk", 0755);
  files.link("../disk/a", "/home/second");
  files.link("second", "/home/first");
  CHECK(output_path("/home/first", note_output(), MemoryFiles(&files)) == "/disk/a");
  write("/home/first", "note 1");
  write("/home/first", "note 2");
  CHECK(files.read("/disk/a") == "note 2");
  CHECK(files.link_target("/home/first") == "second");
  files.remove_tree("/disk");
  CHECK_THROWS_WITH(write("/home/first"), Contains("/disk/a, whose directory does not exist"));
}

TEST_CASE_METHOD(OutputDirectory, "another user's link leads only into that user's directories") {
  if (::geteuid() != 0) return;
  files.make_dir("/etc", 0755);
  files.link("/etc/nologin", "/tmp/a");
  files.own("/tmp/a", 1000, 1000);
  CHECK_THROWS_WITH(write("/tmp/a"), Contains("is another user's link to /etc/nologin"));
  files.own("/etc", 1000, 1000);
  write("/tmp/a");
  CHECK(files.read("/etc/nologin") == "note");
}

TEST_CASE_METHOD(OutputDirectory, "no file takes the place of a pipe") {
  REQUIRE(::mkfifo((root.path() / "pipe").c_str(), 0600) == 0);
  CHECK_THROWS_WITH(write("/pipe"), "/pipe is not a regular file");
  CHECK_THROWS_WITH(files.write("/pipe", "", {}), Contains("a device, a pipe or a socket"));
  CHECK_THROWS_WITH(files.create("/pipe", {}), Contains("a device, a pipe or a socket"));
  CHECK(files.look("/pipe")->kind == Stat::Kind::other);
}

TEST_CASE_METHOD(OutputDirectory, "a second writer is refused, and the first one's file is whole") {
  const auto first = create_output("/a", note_output(), files);
  first->append("note 1");
  CHECK_THROWS_WITH(create_output("/a", note_output(), files),
                    "cannot write /a: another process is writing it");
  first->keep();
  CHECK(files.read("/a") == "note 1");
}

TEST_CASE_METHOD(OutputDirectory, "a writer that has lost its temporary file leaves the other's") {
  auto first = files.create("/a", {});
  files.remove("/.a.kcluster");
  const auto second = files.create("/a", {});
  second->append("second");
  CHECK_THROWS_WITH(first->keep(), Contains("another process is writing it"));
  first.reset();
  second->keep();
  CHECK(files.read("/a") == "second");
}

TEST_CASE_METHOD(OutputDirectory, "an output and its new directories honour the umask") {
  const auto before = ::umask(077);
  write("/new/a");
  create_output("/b", note_output(), files)->keep();
  ::umask(before);
  CHECK(files.look("/new")->mode == 0700);
  CHECK(files.look("/new/a")->mode == 0600);
  CHECK(files.look("/b")->mode == 0600);
}

}  // namespace kcluster
