#include "s3/bucket.h"

#include <catch2/catch.hpp>

#include "base/s3_location.h"
#include "host/memory_clock.h"
#include "host/memory_files.h"
#include "host/memory_stream.h"
#include "s3/xml.h"

// What real stores do is in tests/live/offsite_test.py. These are AWS's ways, and hostile ones.
namespace kcluster {
namespace {

using Catch::Contains;

struct ScriptedStore : Http, std::enable_shared_from_this<ScriptedStore> {
  std::function<Response(const Request&)> respond;
  std::vector<std::string> asked;
  std::string url;
  MemoryClock clock;
  S3Access access{.identity = std::make_shared<AwsIdentity>(AwsIdentity{"eu-west-1"})};

  Response get(const std::string&) const override { return {}; }
  Response send(const Request& request) override {
    asked.push_back(request.method + " " + request.path);
    return respond(request);
  }

  Bucket bucket(const std::string& name = "b") {
    const auto dial = [this](const Endpoint& endpoint) {
      return url = endpoint.url, shared_from_this();
    };
    return {access, name, dial, clock, {}};
  }
};

std::shared_ptr<ScriptedStore> store_responding(const Response& response) {
  auto store = std::make_shared<ScriptedStore>();
  store->respond = [response](const Request&) { return response; };
  return store;
}

std::string remedy_of(const std::function<void()>& call) {
  try {
    call();
  } catch (const Error& error) {
    return error.remedy;
  }
  return "it succeeded";
}

}  // namespace

TEST_CASE("AWS gets the bucket in the host name, unless its certificate would not cover that") {
  const auto store = store_responding({204});
  store->bucket("backups").remove("a b");
  CHECK(store->url == "https://backups.s3.eu-west-1.amazonaws.com");
  store->bucket("my.backups").remove("a/b");
  CHECK(store->url == "https://s3.eu-west-1.amazonaws.com");
  CHECK(store->asked == std::vector<std::string>{"DELETE /a%20b", "DELETE /my.backups/a/b"});
}

TEST_CASE("a bucket in another region is told with that region") {
  const auto store = store_responding({301,
                                       "<Error><Code>PermanentRedirect</Code></Error>",
                                       {{"x-amz-bucket-region", "us-east-2"}}});
  CHECK_THAT(remedy_of([&] { store->bucket().list(""); }), Contains("region us-east-2"));
}

TEST_CASE("archived objects, opt-in regions, KMS and locks each have their own remedy") {
  const auto remedy = [](const std::string& code, const std::string& message) {
    const auto body = "<Error><Code>" + code + "</Code><Message>" + message + "</Message></Error>";
    return remedy_of([&] { store_responding({403, body})->bucket().remove("k"); });
  };
  CHECK_THAT(remedy("InvalidObjectState", ""), Contains("restore-object"));
  CHECK_THAT(remedy("IllegalLocationConstraintException", ""), Contains("--s3-region"));
  CHECK_THAT(remedy("AccessDenied", "may not perform kms:Decrypt"), Contains("KMS key"));
  CHECK_THAT(remedy("AccessDenied", "protected by object lock"), Contains("Object Lock"));
}

TEST_CASE("the AWS CLI's services section and addressing style count, also for a timer") {
  MemoryFiles files;
  files.write("/config",
              "[default]\naws_access_key_id = k\naws_secret_access_key = s\nservices = own\n"
              "s3 =\n  addressing_style = virtual\n"
              "[services own]\ns3 =\n# endpoint_url = old\n\tendpoint_url = https://oss.example\n"
              "sts =\n  endpoint_url = https://sts.example\n"
              "[profile admin]\nrole_arn = arn:aws:iam::1:role/admin\nsource_profile = default\n",
              {0600});
  const auto variables = [](const std::string& name) -> std::optional<std::string> {
    return name == "AWS_CONFIG_FILE" ? "/config" : "";
  };
  const auto store = store_responding({204});
  store->access = resolve_s3_access({}, files, variables);
  store->bucket().remove("k");
  CHECK(store->url == "https://b.oss.example");
  CHECK(store->asked.back() == "DELETE /k");
  store->access.endpoint = "https://192.0.2.1:9000";
  store->bucket().remove("k");
  CHECK(store->asked.back() == "DELETE /b/k");
  CHECK_THROWS_WITH(resolve_s3_access({.profile = "admin"}, files, variables),
                    Contains("role_arn"));

  files.write("/config", credentials_text(store->access).reveal(), {0600});
  CHECK(resolve_s3_access({}, files, variables).addressing_style == "virtual");
}

TEST_CASE("a listing that repeats its token, or is a web page, is an error") {
  const auto endless =
      store_responding({200,
                        "<ListBucketResult><IsTruncated>true</IsTruncated>"
                        "<NextContinuationToken>a</NextContinuationToken></ListBucketResult>"});
  CHECK_THROWS_WITH(endless->bucket().list(""), Contains("does not end"));
  const auto console = store_responding({200, "<html><body>Log in</body></html>"});
  CHECK_THAT(remedy_of([&] { console->bucket().list(""); }), Contains("S3 API"));
}

TEST_CASE("a completion that fails with the status 200 aborts the upload") {
  const auto store = store_responding({});
  store->respond = [](const Request& request) -> Response {
    if (request.path.ends_with("?uploads="))
      return {
          200,
          "<InitiateMultipartUploadResult><UploadId>1</UploadId></InitiateMultipartUploadResult>"};
    return {200, request.method == "POST" ? " \n<Error><Code>InternalError</Code></Error>" : ""};
  };
  CHECK_THROWS_WITH(store->bucket().upload("k", MemoryBytes("data"), {}),
                    Contains("InternalError"));
  CHECK(store->asked.back() == "DELETE /k?uploadId=1");
}

TEST_CASE("XML with entities of its own, or without an end, is not read") {
  CHECK(parse_xml("<a><b>1&amp;</b><b>2</b></a>") == Json::parse(R"({"a": [{"b": ["1&", "2"]}]})"));
  CHECK(parse_xml("<!DOCTYPE a [<!ENTITY x 'y'>]><a>&x;</a>").is_null());
  CHECK(parse_xml("<a><b>").is_null());
}

TEST_CASE("a location is a bucket and a prefix, and nothing else") {
  CHECK(S3Location::parse("s3://b//one/two/").url() == "s3://b/one/two");
  CHECK(S3Location::parse("s3://b").key_of("name") == "name");
  for (const char* url :
       {"s3://", "s3:///x", "s3://b/../c", "s3://b?x", "https://b", "s3://host:9000/b"})
    CHECK_THROWS_AS(S3Location::parse(url), Error);
  CHECK_THROWS_WITH(S3Location::parse("s3://id:secret@b"), !Contains("secret"));
}

TEST_CASE("a comment behind a key is not part of it") {
  MemoryFiles files;
  files.write("/own",
              "[default]\naws_access_key_id = k ; old\naws_secret_access_key = #s#1\t# new\n",
              {0600});
  const auto unset = [](const std::string&) { return std::optional<std::string>(); };
  const auto identity = resolve_s3_access({.credentials_file = "/own"}, files, unset).identity;
  CHECK(identity->key_id == "k");
  CHECK(identity->secret_key.reveal() == "#s#1");
}

TEST_CASE("a credentials file that is named comes before the variables") {
  MemoryFiles files;
  files.write("/own", "[default]\naws_access_key_id = filed\naws_secret_access_key = s\n", {0600});
  const auto variables = [](const std::string& name) -> std::optional<std::string> {
    return name.find("ACCESS_KEY") == name.npos ? "" : "set";
  };
  CHECK(resolve_s3_access({}, files, variables).identity->key_id == "set");
  CHECK(resolve_s3_access({.credentials_file = "/own"}, files, variables).identity->key_id ==
        "filed");
  CHECK(resolve_s3_access({.endpoint = "minio:9000/"}, files, variables).endpoint ==
        "https://minio:9000");
  CHECK_THROWS_AS(resolve_s3_access({.endpoint = "https://minio/bucket"}, files, variables), Error);
}

}  // namespace kcluster
