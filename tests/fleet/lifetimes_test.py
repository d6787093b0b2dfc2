"""No command shortens a certificate's life unasked."""

import json

from extent import slow
from fleet.simulation import APPLY, NEW, Fleet, FleetTest, blank_fleet


def expiry_dates(fleet: Fleet) -> dict[str, str]:
    report = json.loads(fleet.run("certs", "check-expiration", "--output=json", on="c2").check().out)
    return {each["name"]: each["expirationDate"] for each in report["certificates"] + report["certificateAuthorities"]}


class LongLivedCertificates(FleetTest):
    start = staticmethod(blank_fleet)

    @slow
    def test_they_keep_their_expiry_dates_until_the_user_asks(self):
        lifetimes = {"certificateValidityPeriod": "78840h", "caCertificateValidityPeriod": "262800h"}
        usual = self.fleet.cluster
        self.fleet.cluster = usual | lifetimes
        self.fleet.run(*APPLY).check()
        before = expiry_dates(self.fleet)
        self.fleet.cluster = usual | {"kubernetesVersion": NEW}
        for words in (APPLY, ("certs", "renew", "all", "--yes"), ("certs", "rotate-ca", "all", "--yes")):
            self.fleet.run(*words).check()
            self.assertEqual(expiry_dates(self.fleet), before, words)
        self.fleet.run("certs", "renew", "all", "--shorten", "--yes").check()
        self.assertLess(expiry_dates(self.fleet)["apiserver"], before["apiserver"])
