"""kcluster's own metrics. upkeep_test.py has a real Prometheus read them."""

import real_servers
from kclab.shell import run
from live.changes import sh

TEXTFILE = "/root/kcluster.prom"


class Monitoring:
    def test_the_timer_writes_metrics_that_prometheus_accepts(self):
        sh(self.control, f"kcluster status --install-timer --textfile {TEXTFILE}")
        self.addCleanup(sh, self.control, "kcluster status --remove-timer")
        sh(self.control, "systemctl start kcluster-metrics.service")
        metrics = self.control.read(TEXTFILE)
        run([real_servers.from_debian("prometheus", "promtool"), "check", "metrics"], metrics).check()
        self.assertRegex(metrics.decode(), r"(?m)^kcluster_etcd_database_bytes\S* [1-9]")
