# The usual way to keep a volume is to set its policy to Retain. On a volume that has it from the class, that changes
# nothing and leaves no trace, so the API server tells the user what to do instead. It refuses no request.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: kcluster-local-path
spec:
  failurePolicy: Ignore
  matchConstraints:
    resourceRules:
    - apiGroups: [""]
      apiVersions: [v1]
      operations: [UPDATE]
      resources: [persistentvolumes]
  matchConditions:
  - name: retained-by-local-path
    expression: >-
      !request.userInfo.username.startsWith('system:') &&
      object.spec.?storageClassName.orValue('') == 'local-path' &&
      object.spec.persistentVolumeReclaimPolicy == 'Retain' &&
      object.metadata.?annotations[?'kcluster.dev/expires'].orValue('true') == 'true'
  validations:
  - expression: object.spec != oldObject.spec || object.metadata != oldObject.metadata
    messageExpression: >-
      'with keepDeletedVolumes, a deleted volume of local-path is removed in spite of Retain; to keep it: ' +
      'kubectl annotate --overwrite pv ' + object.metadata.name + ' kcluster.dev/expires=false'
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: kcluster-local-path
spec:
  policyName: kcluster-local-path
  validationActions: [Warn]
