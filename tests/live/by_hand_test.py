"""The commands that an administrator types on a node, on one control plane and a worker."""

from live.broken import Broken
from live.by_hand.audit import Audit
from live.by_hand.certs import Certs
from live.by_hand.endpoint import Endpoint
from live.by_hand.etcd import Etcd
from live.by_hand.expiry import Expiry
from live.by_hand.manual_changes import ManualChanges
from live.by_hand.monitoring import Monitoring
from live.by_hand.released import Released
from live.by_hand.remedies import Remedies
from live.by_hand.removal import Removal
from live.by_hand.tokens import Tokens
from live.sequences import bring_etcd_tools


class ByHand(
    ManualChanges, Remedies, Audit, Tokens, Etcd, Monitoring, Released, Certs, Removal, Expiry, Endpoint, Broken
):
    """The first groups need kubeadm's default settings, and the last one adds a control plane."""

    @classmethod
    def setUpClass(cls):
        cls.create_cluster("livebyhand")
        cls.node = cls.control
        bring_etcd_tools(cls.control)
