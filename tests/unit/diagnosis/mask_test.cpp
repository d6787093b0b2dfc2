#include "diagnosis/mask.h"

#include <catch2/catch.hpp>

namespace kcluster {
namespace {

const std::string kHex(64, 'a');

bool holds(const std::string& text, const std::string& part) {
  return text.find(part) != std::string::npos;
}

struct Planted {
  std::string text, secret;
};

const Planted planted[] = {
    {"-----BEGIN RSA PRIVATE KEY-----\nMIIEow\n-----END RSA PRIVATE KEY-----\nafter", "MIIEow"},
    {"key: \"-----BEGIN EC PRIVATE KEY-----\\nMHcCAQ\\n-----END EC PRIVATE KEY-----\"", "MHcCAQ"},
    {"    client-key-data: c2VjcmV0", "c2VjcmV0"},
    {"    token: s3cr3t-t0k3n", "s3cr3t-t0k3n"},
    {"{\"token\":\"s3cr3t\",\"x\":1}", "s3cr3t"},
    {"join 10.0.0.1:6443 --token abcdef.0123456789abcdef --v 5", "0123456789abcdef"},
    {"token id abcdef.0123456789abcdef is used", "0123456789abcdef"},
    {"--certificate-key " + kHex, kHex},
    {"certificateKey: " + kHex, kHex},
    {"the key is " + kHex, kHex},
    {"Authorization: Bearer eyJhbGciOi.x.y", "eyJhbGciOi"},
    {"header Basic dXNlcjpwYXNz end", "dXNlcjpwYXNz"},
    {"HTTPS_PROXY=http://user:hunter2@proxy:3128/", "hunter2"},
    {"  password = \"hunter2\"", "hunter2"},
    {"password = \"two hunter2\"", "hunter2"},
    {"error: password 'x' failed, password='a, it''s hunter2' is wrong", "hunter2"},
    {"{\"token\":\"a \\\" hunter2\",\"x\":1}", "hunter2"},
    {"msg=\"{\\\"token\\\":\\\"a hunter2\\\"}\"", "hunter2"},
    {"password = \" hunter2\"", "hunter2"},
    {"password = \"'a' hunter2\"", "hunter2"},
    {"db.password=one,two hunter2", "hunter2"},
    {"export API_TOKEN=a;hunter2", "hunter2"},
    {"  - password: two hunter2\r", "hunter2"},
    {"a:\n  password: |\n    one\n\n    hunter2\n", "hunter2"},
    {"- password: >- # folded\n    hunter2\n", "hunter2"},
    {"password = \"\"\"\nhunter2\n\"\"\"", "hunter2"},
    {"password: \"one\n  hunter2\"", "hunter2"},
    {"- name: DB_PASSWORD\n  value: |\n    hunter2", "hunter2"},
    {"AGE-SECRET-KEY-1QQPQZRFR7ZZ2WCV", "QQPQZRFR7ZZ2WCV"},
    {"- name: DB_PASSWORD\n  value: hunter2", "hunter2"},
    {"data LS0tLS1CRUdJTiBSU0EgUFJJVkFURSBLRVk= end", "LS0tLS1CRUdJTiBSU0EgUFJJVkFURSBLRVk="},
    {"args: [--password, hunter2]", "hunter2"},
    {R"("args": ["--db-password", "a hunter2", "--v=2"])", "hunter2"},
    {R"(["-password","hunter2"])", "hunter2"},
    {"args:\n- --password\n- hunter2\n", "hunter2"},
    {"\"--token\",\n  \"hunter2\",", "hunter2"},
    {"app --token \\\n  hunter2", "hunter2"},
    {R"(x {"password": 77777710})", "77777710"},
    {"password: 4711", "4711"},
    {R"(x {"tokens": ["a]", "hunter2"]})", "hunter2"},
    {R"(x {"credentials": {"a": {}, "key": "hunter2"}})", "hunter2"},
    {"  \"credentials\": {\n\"key\": \"hunter2\"\n}", "hunter2"},
    {"credentials:\n  user: ana\n  key: hunter2", "hunter2"},
    {"+ tokens: # ours\n+ - hunter2", "hunter2"},
    {"[registry.configs.\"a.example\".auth]\n  user = \"ana\"\n  key = \"hunter2\"", "hunter2"},
    {R"(Authorization = ["Token hunter2"])", "hunter2"},
    {"sent Proxy-Authorization: Token hunter2", "hunter2"},
    {"GROUP_TOKEN=hunter2", "hunter2"},
    {"SEATTLE_PASSWORD=hunter2", "hunter2"},
    {"AUTHOR_API_KEY=hunter2", "hunter2"},
    {"HTTP_PROXY=ana:hunter2@proxy:3128", "hunter2"},
    {"https://ana:hunter2/x,y@proxy/", "hunter2"},
    {"https://ana:x,y/@hunter2@proxy/", "hunter2"},
    {"https://a:2379,https://hunter2@b/x", "hunter2"},
    {"https://ana:it's-hunter2@proxy/", "hunter2"},
    {"proxy='https://ana:hunter2'x@proxy/'", "hunter2"},
    {"[host.\"https://m\".header]\n  x-tenant = \"hunter2\"", "hunter2"},
    {"header = { x-tenant = \"hunter2\" }", "hunter2"},
    {"GET /api/v1/pods?token=hunter2", "hunter2"},
    {"example.com/token: hunter2", "hunter2"},
    {"DB_PASS=hunter2", "hunter2"},
    {"MYSQL_PWD=hunter2", "hunter2"},
    {"PGPASS=4711", "4711"},
    {"ENCRYPTION_KEY=hunter2", "hunter2"},
    {"MINIO_ACCESS_KEY: hunter2", "hunter2"},
    {"--gossip-encryption-key hunter2", "hunter2"},
    {"- name: bgp_peerpass\n  value: hunter2", "hunter2"},
    {"curl -u ana:hunter2 https://a", "hunter2"},
    {"curl --user='ana:a hunter2' https://a", "hunter2"},
    {"args:\n- --proxy-user\n- ana:hunter2", "hunter2"},
    {"- value: hunter2\n  name: DB_PASSWORD", "hunter2"},
    {"- value: |\n    hunter2\n  name: DB_PASSWORD", "hunter2"},
    {"- name: DB_PASSWORD\n  # since May\n\n  value: hunter2", "hunter2"},
    {"{\n  \"name\": \"DB_PASSWORD\",\n  \"value\": \"hunter2\"\n}", "hunter2"},
    {"env: [{name: A, value: b}, {name: DB_PASSWORD, value: a hunter2}]", "hunter2"},
    {R"({"env":[{"value":"} hunter2","name":"DB_PASSWORD"}]})", "hunter2"},
};

const std::string harmless[] = {
    "--tls-private-key-file=/etc/kubernetes/pki/apiserver.key",
    "--service-account-key-file=/etc/kubernetes/pki/sa.pub",
    "--enable-bootstrap-token-auth=true",
    "--discovery-token-ca-cert-hash sha256:" + kHex,
    "containerd://" + kHex,
    "certificate-authority-data: LS0tLS1CRUdJTiBDRVJUSUZJQ0FURS0tLS0t",
    "etcd: connection refused, 12 tries",
    "--authorization-mode=Node,RBAC",
    "password = \"\"\nuser = \"ana\"",
    "tokenFile: /var/run/token # or another",
    "authorization:\n  mode: Webhook\n  webhook: {cacheAuthorizedTTL: 5m}",
    "author: ana\ntokenTTL: 24h\nsecretName: tls",
    "--concurrent-serviceaccount-token-syncs=5",
    "- --enable-bootstrap-token-auth\n- --v=2",
    "add --token\nor another flag",
    "context system:node:w1@kubernetes",
    "https://quay.io:443/a/b:1@sha256:" + kHex,
    "https://example.com/users/ana@example.com",
    "['https://a:2379', 'ana@example.com']",
    "PWD=/home/ana OLDPWD=/srv bypass=all",
    "cannot read /api/v1/namespaces/a/secrets: failed to transform key",
    "cannot read the header: unexpected end",
    "PUBLIC_KEY=abc topologyKey: zone",
    "--kubelet-client-key=/ect/kubernetes/pki/a.key",
    "journalctl -u kubelet; docker run -u 1000:1000; kubectl --user=system:admin",
    "- name: DB_PASSWORD\n  valueFrom: {}\n- value: b\n  name: A",
    "- name: A\n  value: b\n- name: DB_PASSWORD\n  valueFrom: {}",
    "[{name: DB_PASSWORD, valueFrom: {}}, {name: A, value: b}]",
};

}  // namespace

TEST_CASE("every planted secret is taken out of text") {
  for (const auto& each : planted) {
    INFO(each.text);
    const auto clean = mask_text(each.text);
    CHECK_FALSE(holds(clean, each.secret));
    CHECK(holds(clean, masked));
  }
}

TEST_CASE("what only sounds like a secret stays") {
  for (const auto& text : harmless) CHECK(mask_text(text) == text);
}

TEST_CASE("what stands behind a key stays") { CHECK(holds(mask_text(planted[0].text), "after")); }

TEST_CASE("what follows a quoted value or a block stays") {
  CHECK(mask_text("password = \"two words\" # old\nport = 1") == "password = \"(masked)\" # old\nport = 1");
  CHECK(mask_text("- password: |\n    one\n  user: ana\n") == "- password: |\n    (masked)\n  user: ana\n");
  CHECK(mask_text("secret = \"\"\"\none\n\"\"\"\nport = 1") == "secret = \"\"\"\n(masked)\n(masked)\nport = 1");
}

TEST_CASE("of documents the values of telling keys and names are taken") {
  const Json root = {
      {"users", {{{"user", {{"client-key-data", "c2Vj"}, {"token", "abc"}}}}}},
      {"env", {{{"name", "API_TOKEN"}, {"value", "hunter2"}}, {{"name", "HOME"}, {"value", "/"}}}},
      {"metadata",
       {{"annotations",
         {{"kubectl.kubernetes.io/last-applied-configuration", "{\"value\":\"hunter2\"}"}}}}},
      {"tokenTTL", "24h"}};
  const auto text = mask_tree(root).dump();
  for (const auto* secret : {"c2Vj", "abc", "hunter2"}) CHECK_FALSE(holds(text, secret));
  CHECK(holds(text, "24h"));
  CHECK(holds(text, "HOME"));
}

TEST_CASE("in a document, all is masked that lies below a secret's name or follows its flag") {
  const auto masked_tree = [](const char* text) { return mask_tree(Json::parse(text)).dump(); };
  for (const auto* text :
       {R"({"args": ["--password", "777710"]})", R"({"args": ["-token", 777710]})",
        R"({"password": 777710})", R"({"tokens": ["777710"]})",
        R"({"credentials": {"a": [{"group": "777710"}]}})", R"({"name": "PASSWORD", "value": 7777})",
        R"({"Authorization": ["Token 777710"]})"})
    CHECK_THAT(masked_tree(text), !Catch::Contains("7777"));
  for (const auto* text :
       {R"({"authentication":{"webhook":{"cacheTTL":"0s"}},"authorization":{"mode":"Webhook"}})",
        R"({"secret":{"defaultMode":420,"optional":true,"secretName":"tls"}})",
        R"({"secretKeyRef":{"key":"a","name":"db"}})", R"(["--token-auth","--v=2","next"])"})
    CHECK(masked_tree(text) == text);
}

TEST_CASE("what follows a secret's list, table or block stays") {
  CHECK(mask_text("tokens: [a, b] # old\nport: 1") == "tokens: (masked) # old\nport: 1");
  CHECK(mask_text("tokens:\n- a\nport: 1") == "tokens:\n- (masked)\nport: 1");
  CHECK(mask_text("[auth]\na = 1\n[web]\nport = 1") == "[auth]\na = (masked)\n[web]\nport = 1");
}

TEST_CASE("of Secret objects nothing is left") {
  const Json list = {{"kind", "List"},
                     {"items", {{{"kind", "Secret"}, {"data", {{"x", "aHVudGVyMg=="}}}}}}};
  CHECK_FALSE(holds(mask_tree(list).dump(), "aHVudGVyMg"));
}

TEST_CASE("a file is masked in its own form, comments and all") {
  const auto yaml = mask_file("# token: hunter1\napiVersion: v1\nusers:\n- token: hunter2\n", "f");
  CHECK_FALSE(holds(yaml, "hunter"));
  CHECK(holds(yaml, "apiVersion: v1"));
  CHECK_FALSE(holds(mask_file("{\"token\": \"hunter2\"}", "f"), "hunter2"));
  CHECK_FALSE(holds(mask_file("password = \"hunter2\"\n[x]\n", "f"), "hunter2"));
}

}  // namespace kcluster
