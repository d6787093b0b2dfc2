"""The groups of tests that share the cluster of by_hand_test.py."""
