"""An unset shell variable gives an empty argument. It must never select more than a name would."""

import re

from cli.help_pages import commands, sections
from cli.root import RootTest

# To kubeadm, these mean their default when they are empty, and templates rely on that.
KUBEADM = """--apiserver-advertise-address --apiserver-bind-port --apiserver-cert-extra-sans --cert-dir
--certificate-key --component-configs --config --control-plane-endpoint --cri-socket --description --discovery-file
--discovery-token --discovery-token-ca-cert-hash --feature-gates --groups --ignore-preflight-errors --image-repository
--kubeconfig --kubeconfig-dir --kubernetes-version --node-name --org --output --patches --pod-network-cidr
--service-cidr --service-dns-domain --skip-phases --tls-bootstrap-token --token --usages --vmodule API-SERVER-ENDPOINT
VERSION""".split()
OWN = ["COMMAND"]  # the arguments of another program


def valued_flags(text):
    return re.findall(r"(?m)^  (?:-\w, |    )(--[\w-]+)(?:, --[\w-]+)* [A-Z]", sections(text).get("Flags", ""))


def arguments(text):
    return re.findall(r"(?m)^  ([A-Z][A-Z-]*)", sections(text).get("Arguments", ""))


class EmptyValues(RootTest):
    def assert_refused(self, *words):
        """The help is printed only once all values are accepted, so a command that accepts one does not run."""
        done = self.run_here(*words, "--help")
        self.assertEqual((done.returncode, done.stdout), (3, ""), words)
        return done.stderr

    def test_every_command_refuses_an_empty_value_unless_kubeadm_takes_it(self):
        tried = set()
        for words, text in commands([]):
            for flag in set(valued_flags(text)) - {*KUBEADM}:
                self.assert_refused(*words, flag, "")
                tried.add(flag)
            for place, name in enumerate(arguments(text)):
                if name not in (*KUBEADM, *OWN):
                    self.assert_refused(*words, *["a"] * place, "")
                    tried.add(name)
        selectors = {"--only", "--except", "--namespace", "--file", "--keep", "--bundle-key", "OBJECTS", "MEMBER"}
        self.assertLessEqual(selectors, tried)

    def test_an_empty_value_is_refused_in_every_spelling(self):
        undelete = ("etcd", "undelete", "b.tar")
        for words in (
            ("reboot", "--only="),
            ("reboot", "--only", ","),
            ("reboot", "--only=,,"),
            (*undelete, "-n", ""),
            (*undelete, "-n="),
            (*undelete, "ns/"),
            (*undelete, "-n", "shop", "deployment/web", "deployment/"),
            ("etcd", "objects", "b.tar", "secrets/"),
        ):
            self.assertRegex(self.assert_refused(*words), "is empty.*\n  try: .*variable")

    def test_the_flags_of_kubeadm_may_be_empty(self):
        for flag in ("--skip-phases", "--ignore-preflight-errors", "--node-name", "--apiserver-cert-extra-sans"):
            self.assertEqual(self.run_here("init", flag, "", "--help").returncode, 0, flag)
