# The firewall of the built-in pod network, in the order it is applied. @names@ are filled in by
# phases/network/firewall_share.cpp.
apiVersion: v1
kind: ServiceAccount
metadata:
  name: kcluster-firewall
  namespace: kube-system
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: kcluster-firewall
rules:
- apiGroups: [networking.k8s.io]
  resources: [networkpolicies]
  verbs: [list, watch]
- apiGroups: [""]
  resources: [nodes]
  verbs: [get, list, watch]
- apiGroups: [""]
  resources: [namespaces, pods, services]
  verbs: [list, watch]
# A firewall needs neither these nor Services, but kube-router does not start without them.
- apiGroups: [discovery.k8s.io]
  resources: [endpointslices]
  verbs: [list, watch]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: kcluster-firewall
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: kcluster-firewall
subjects:
- kind: ServiceAccount
  name: kcluster-firewall
  namespace: kube-system
---
apiVersion: apps/v1
kind: DaemonSet
metadata:
  name: kcluster-firewall
  namespace: kube-system
  labels:
    k8s-app: kcluster-firewall
    app.kubernetes.io/version: "@version@"
spec:
  selector:
    matchLabels:
      k8s-app: kcluster-firewall
  updateStrategy:
    rollingUpdate:
      maxUnavailable: 25%
  template:
    metadata:
      labels:
        k8s-app: kcluster-firewall
    spec:
      priorityClassName: system-node-critical
      serviceAccountName: kcluster-firewall
      hostNetwork: true
      enableServiceLinks: false
      terminationGracePeriodSeconds: 5
      nodeSelector:
        kubernetes.io/os: linux
      tolerations:
      - operator: Exists
      containers:
      - name: kube-router
        image: "@image@"
        imagePullPolicy: IfNotPresent
        command: [bash, -c, "@script@"]
        env:
        - name: NODE_NAME
          valueFrom: {fieldRef: {fieldPath: spec.nodeName}}
        - name: NODE_ADDRESSES
          valueFrom: {fieldRef: {fieldPath: status.hostIPs}}
        - name: POD_RANGES
          value: "@pod_ranges@"
        - name: SERVICE_RANGES
          value: "@service_ranges@"
        # kube-router calls itself healthy even if the kernel refuses its rules. This jump is part
        # of their first complete set.
        startupProbe:
          exec:
            command:
            - bash
            - -c
            - '[[ `iptables -w -S KUBE-ROUTER-FORWARD; ip6tables -w -S KUBE-ROUTER-FORWARD` == *KUBE-NWPLCY-TAIL* ]]'
          periodSeconds: 2
          timeoutSeconds: 10
          failureThreshold: 150
        # Only a restart repairs everything after somebody has flushed the node's rules.
        livenessProbe:
          exec:
            command:
            - bash
            - -c
            - '[[ `iptables -w -S KUBE-ROUTER-OUTPUT; ip6tables -w -S KUBE-ROUTER-OUTPUT` == *kcluster-vxlan* ]]'
          periodSeconds: 30
          timeoutSeconds: 20
          failureThreshold: 2
        readinessProbe:
          httpGet: {host: 127.0.0.1, port: 20244, path: /healthz}
          periodSeconds: 10
          timeoutSeconds: 5
        resources:
          requests: {cpu: 10m, memory: 32Mi}
        securityContext:
          allowPrivilegeEscalation: false
          capabilities:
            drop: [ALL]
            add: [NET_ADMIN, NET_RAW]
        volumeMounts:
        - name: iptables-lock
          mountPath: /run/xtables.lock
      volumes:
      - name: iptables-lock
        hostPath: {path: /run/xtables.lock, type: FileOrCreate}
