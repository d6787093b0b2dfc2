"""Which tests run only on request, and which may be skipped in CI."""

import os
import unittest

ALL = bool(os.environ.get("KCLUSTER_TEST_ALL"))
# In CI a skipped test counts as failed, unless its reason begins with this.
OPTIONAL = "optional: "
long = unittest.skipUnless(ALL, f"{OPTIONAL}it runs with scripts/test --all, or when it is named")
