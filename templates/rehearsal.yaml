# Keeps a rehearsal's workloads from starting: controllers create no pods, and the scheduler binds none.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: kcluster-rehearsal
spec:
  failurePolicy: Fail
  matchConstraints:
    resourceRules:
    - apiGroups: [""]
      apiVersions: [v1]
      operations: [CREATE]
      resources: [pods, pods/binding, bindings]
  validations:
  - expression: >-
      (request.namespace == 'kube-system' && object.metadata.name.matches('^(kube-proxy|coredns|kcluster-firewall)-')) ||
      (request.kind.kind == 'Pod' && !request.userInfo.username.startsWith('system:serviceaccount:'))
    message: this cluster is a restore rehearsal, and starts no workloads
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: kcluster-rehearsal
spec:
  policyName: kcluster-rehearsal
  validationActions: [Deny]
