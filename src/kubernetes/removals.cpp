#include "kubernetes/removals.h"

#include <algorithm>

#include "base/text.h"

namespace kcluster {
namespace {

// scripts/kubernetes-tables writes the rows of the first seven tables.
constexpr RemovedApi kApis[] = {
    // 30: v1.29.15 against v1.30.14
    // 31: v1.30.14 against v1.31.14
    {"resource.k8s.io", "v1alpha2", "podschedulingcontexts", 31},
    {"resource.k8s.io", "v1alpha2", "resourceclaimparameters", 31},
    {"resource.k8s.io", "v1alpha2", "resourceclaims", 31},
    {"resource.k8s.io", "v1alpha2", "resourceclaimtemplates", 31},
    {"resource.k8s.io", "v1alpha2", "resourceclasses", 31},
    {"resource.k8s.io", "v1alpha2", "resourceclassparameters", 31},
    {"resource.k8s.io", "v1alpha2", "resourceslices", 31},
    // 32: v1.31.14 against v1.32.13
    {"admissionregistration.k8s.io", "v1alpha1", "validatingadmissionpolicies", 32},
    {"admissionregistration.k8s.io", "v1alpha1", "validatingadmissionpolicybindings", 32},
    {"authentication.k8s.io", "v1alpha1", "selfsubjectreviews", 32},
    {"coordination.k8s.io", "v1alpha1", "leasecandidates", 32},
    {"flowcontrol.apiserver.k8s.io", "v1beta3", "flowschemas", 32},
    {"flowcontrol.apiserver.k8s.io", "v1beta3", "prioritylevelconfigurations", 32},
    {"resource.k8s.io", "v1alpha3", "podschedulingcontexts", 32},
    // 33: v1.32.13 against v1.33.13
    {"authentication.k8s.io", "v1beta1", "selfsubjectreviews", 33},
    {"networking.k8s.io", "v1alpha1", "ipaddresses", 33},
    {"networking.k8s.io", "v1alpha1", "servicecidrs", 33},
    // 34: v1.33.13 against v1.34.12
    {"admissionregistration.k8s.io", "v1beta1", "validatingadmissionpolicies", 34},
    {"admissionregistration.k8s.io", "v1beta1", "validatingadmissionpolicybindings", 34},
    {"resource.k8s.io", "v1alpha3", "deviceclasses", 34},
    {"resource.k8s.io", "v1alpha3", "resourceclaims", 34},
    {"resource.k8s.io", "v1alpha3", "resourceclaimtemplates", 34},
    {"resource.k8s.io", "v1alpha3", "resourceslices", 34},
    // 35: v1.34.12 against v1.35.12
    {"certificates.k8s.io", "v1alpha1", "podcertificaterequests", 35},
    {"storage.k8s.io", "v1alpha1", "volumeattributesclasses", 35},
    {"storagemigration.k8s.io", "v1alpha1", "storageversionmigrations", 35},
    // 36: v1.35.12 against v1.36.8
    {"scheduling.k8s.io", "v1alpha1", "priorityclasses", 36},
    {"scheduling.k8s.io", "v1alpha1", "workloads", 36},
    // 37: v1.36.8 against v1.37.3
    {"certificates.k8s.io", "v1alpha1", "clustertrustbundles", 37},
    {"networking.k8s.io", "v1beta1", "ipaddresses", 37},
    {"networking.k8s.io", "v1beta1", "servicecidrs", 37},
    {"scheduling.k8s.io", "v1alpha2", "podgroups", 37},
    {"scheduling.k8s.io", "v1alpha2", "workloads", 37},
    {"storage.k8s.io", "v1beta1", "volumeattributesclasses", 37},
    // 38: v1.37.3 against v1.38.0-rc.0
    {"resource.k8s.io", "v1beta1", "deviceclasses", 38},
    {"resource.k8s.io", "v1beta1", "resourceclaims", 38},
    {"resource.k8s.io", "v1beta1", "resourceclaimtemplates", 38},
    {"resource.k8s.io", "v1beta1", "resourceslices", 38},
};

constexpr RemovedListEntry kApiVersions[] = {
    // 30: v1.29.15 against v1.30.14
    // 31: v1.30.14 against v1.31.14
    {"resource.k8s.io/v1alpha2", 31},
    // 32: v1.31.14 against v1.32.13
    {"coordination.k8s.io/v1alpha1", 32},
    // 33: v1.32.13 against v1.33.13
    // 34: v1.33.13 against v1.34.12
    {"networking.k8s.io/v1alpha1", 34},
    // 35: v1.34.12 against v1.35.12
    {"storagemigration.k8s.io/v1alpha1", 35},
    // 36: v1.35.12 against v1.36.8
    {"autoscaling/v2beta1", 36},
    {"autoscaling/v2beta2", 36},
    {"scheduling.k8s.io/v1alpha1", 36},
    // 37: v1.36.8 against v1.37.3
    {"scheduling.k8s.io/v1alpha2", 37},
    // 38: v1.37.3 against v1.38.0-rc.0
    {"apidiscovery.k8s.io/v2beta1", 38},
};

constexpr RemovedFlag kFlags[] = {
    // 30: v1.29.4 against v1.30.3
    {"kubelet", "azure-container-registry-config", 30},
    // 31: v1.30.3 against v1.31.4
    {"kube-apiserver", "cloud-provider-gce-l7lb-src-cidrs", 31},
    {"kube-apiserver", "cloud-provider-gce-lb-src-cidrs", 31},
    {"kube-controller-manager", "cloud-provider-gce-lb-src-cidrs", 31},
    {"kube-controller-manager", "horizontal-pod-autoscaler-downscale-delay", 31},
    {"kube-controller-manager", "horizontal-pod-autoscaler-upscale-delay", 31},
    {"kube-controller-manager", "volume-host-allow-local-loopback", 31},
    {"kube-controller-manager", "volume-host-cidr-denylist", 31},
    {"kube-proxy", "proxy-port-range", 31},
    {"kubelet", "iptables-drop-bit", 31},
    {"kubelet", "iptables-masquerade-bit", 31},
    {"kubelet", "keep-terminated-pod-volumes", 31},
    // 32: v1.31.4 against v1.32.3
    // 33: v1.32.3 against v1.33.4
    {"kube-apiserver", "cloud-config", 33},
    {"kube-apiserver", "cloud-provider", 33},
    // 34: v1.33.4 against v1.34.3
    {"kubelet", "cloud-config", 34},
    {"kubelet", "register-schedulable", 34},
    // 35: v1.34.3 against v1.35.4
    {"kubelet", "pod-infra-container-image", 35},
    // 36: v1.35.4 against v1.36.8
    // 37: v1.36.8 against v1.37.3
    {"kube-controller-manager", "concurrent-service-syncs", 37},
    {"kube-proxy", "boot-id-file", 37},
    {"kube-proxy", "machine-id-file", 37},
    {"kubelet", "application-metrics-count-limit", 37},
    {"kubelet", "boot-id-file", 37},
    {"kubelet", "container-hints", 37},
    {"kubelet", "containerd", 37},
    {"kubelet", "containerd-namespace", 37},
    {"kubelet", "enable-load-reader", 37},
    {"kubelet", "event-storage-age-limit", 37},
    {"kubelet", "event-storage-event-limit", 37},
    {"kubelet", "global-housekeeping-interval", 37},
    {"kubelet", "log-cadvisor-usage", 37},
    {"kubelet", "machine-id-file", 37},
    {"kubelet", "storage-driver-buffer-duration", 37},
    {"kubelet", "storage-driver-db", 37},
    {"kubelet", "storage-driver-host", 37},
    {"kubelet", "storage-driver-password", 37},
    {"kubelet", "storage-driver-secure", 37},
    {"kubelet", "storage-driver-table", 37},
    {"kubelet", "storage-driver-user", 37},
    // 38: v1.37.3 against v1.38.0-rc.0
};

constexpr RemovedFlag kEtcdFlags[] = {
    // 6: 3.5.35 against 3.6.16
    {"etcd", "enable-v2", 6},
    {"etcd", "experimental-enable-v2v3", 6},
    {"etcd", "proxy", 6},
    {"etcd", "proxy-dial-timeout", 6},
    {"etcd", "proxy-failure-wait", 6},
    {"etcd", "proxy-read-timeout", 6},
    {"etcd", "proxy-refresh-interval", 6},
    {"etcd", "proxy-write-timeout", 6},
    // 7: 3.6.16 against 3.7.3
    {"etcd", "discovery", 7},
    {"etcd", "discovery-proxy", 7},
    {"etcd", "experimental-bootstrap-defrag-threshold-megabytes", 7},
    {"etcd", "experimental-compact-hash-check-enabled", 7},
    {"etcd", "experimental-compact-hash-check-time", 7},
    {"etcd", "experimental-compaction-batch-limit", 7},
    {"etcd", "experimental-compaction-sleep-interval", 7},
    {"etcd", "experimental-corrupt-check-time", 7},
    {"etcd", "experimental-distributed-tracing-address", 7},
    {"etcd", "experimental-distributed-tracing-instance-id", 7},
    {"etcd", "experimental-distributed-tracing-sampling-rate", 7},
    {"etcd", "experimental-distributed-tracing-service-name", 7},
    {"etcd", "experimental-downgrade-check-time", 7},
    {"etcd", "experimental-enable-distributed-tracing", 7},
    {"etcd", "experimental-enable-lease-checkpoint", 7},
    {"etcd", "experimental-enable-lease-checkpoint-persist", 7},
    {"etcd", "experimental-initial-corrupt-check", 7},
    {"etcd", "experimental-memory-mlock", 7},
    {"etcd", "experimental-peer-skip-client-san-verification", 7},
    {"etcd", "experimental-snapshot-catchup-entries", 7},
    {"etcd", "experimental-stop-grpc-service-on-defrag", 7},
    {"etcd", "experimental-txn-mode-write-with-shared-buffer", 7},
    {"etcd", "experimental-warning-apply-duration", 7},
    {"etcd", "experimental-warning-unary-request-duration", 7},
    {"etcd", "experimental-watch-progress-notify-interval", 7},
};

constexpr RemovedListEntry kAdmissionPlugins[] = {
    // 30: v1.29.4 against v1.30.3
    {"SecurityContextDeny", 30},
    // 31: v1.30.3 against v1.31.4
    {"PersistentVolumeLabel", 31},
    // 32: v1.31.4 against v1.32.3
    // 33: v1.32.3 against v1.33.4
    // 34: v1.33.4 against v1.34.3
    // 35: v1.34.3 against v1.35.4
    // 36: v1.35.4 against v1.36.8
    // 37: v1.36.8 against v1.37.3
    {"JobValidation", 37},
    {"PodGroupWorkloadExists", 37},
    // 38: the sources of v1.37.3 against v1.38.0-rc.0
};

constexpr RemovedGate kRemovedGates[] = {
    // 30: v1.29.15 against v1.30.14
    {"APISelfSubjectReview", 30},
    {"CSIMigrationAzureFile", 30},
    {"ExpandedDNSConfig", 30},
    {"ExperimentalHostUserNamespaceDefaulting", 30},
    {"IPTablesOwnershipCleanup", 30},
    {"KubeletPodResources", 30},
    {"KubeletPodResourcesGetAllocatable", 30},
    {"LegacyServiceAccountTokenTracking", 30},
    {"MinimizeIPTablesRestore", 30},
    {"ProxyTerminatingEndpoints", 30},
    {"RemoveSelfLink", 30},
    {"SecurityContextDeny", 30},
    // 31: v1.30.14 against v1.31.14
    {"APIPriorityAndFairness", 31},
    {"CSIMigrationRBD", 31},
    {"CSINodeExpandSecret", 31},
    {"ConsistentHTTPGetHandlers", 31},
    {"CustomResourceValidationExpressions", 31},
    {"DefaultHostNetworkHostPortsInPodTemplates", 31},
    {"InTreePluginAWSUnregister", 31},
    {"InTreePluginAzureDiskUnregister", 31},
    {"InTreePluginAzureFileUnregister", 31},
    {"InTreePluginGCEUnregister", 31},
    {"InTreePluginOpenStackUnregister", 31},
    {"InTreePluginRBDUnregister", 31},
    {"InTreePluginvSphereUnregister", 31},
    {"JobReadyPods", 31},
    {"ReadWriteOncePod", 31},
    {"ServiceNodePortStaticSubrange", 31},
    {"SkipReadOnlyValidationGCE", 31},
    // 32: v1.31.14 against v1.32.13
    {"CloudDualStackNodeIPs", 32},
    {"DRAControlPlaneController", 32},
    {"HPAContainerMetrics", 32},
    {"KMSv2", 32},
    {"KMSv2KDF", 32},
    {"LegacyServiceAccountTokenCleanUp", 32},
    {"MinDomainsInPodTopologySpread", 32},
    {"NewVolumeManagerReconstruction", 32},
    {"NodeOutOfServiceVolumeDetach", 32},
    {"PodHostIPs", 32},
    {"ServerSideApply", 32},
    {"ServerSideFieldValidation", 32},
    {"StableLoadBalancerNodeSet", 32},
    {"ValidatingAdmissionPolicy", 32},
    {"ZeroLimitedNominalConcurrencyShares", 32},
    // 33: v1.32.13 against v1.33.13
    {"APIListChunking", 33},
    {"AdmissionWebhookMatchConditions", 33},
    {"AggregatedDiscoveryEndpoint", 33},
    {"AppArmor", 33},
    {"AppArmorFields", 33},
    {"CPUManager", 33},
    {"DisableCloudProviders", 33},
    {"DisableKubeletCloudCredentialProviders", 33},
    {"EfficientWatchResumption", 33},
    {"JobPodFailurePolicy", 33},
    {"KubeProxyDrainingTerminatingNodes", 33},
    {"PDBUnhealthyPodEvictionPolicy", 33},
    {"PersistentVolumeLastPhaseTransitionTime", 33},
    {"RemainingItemCount", 33},
    {"VolumeCapacityPriority", 33},
    {"WatchBookmark", 33},
    // 34: v1.33.13 against v1.34.12
    {"DevicePluginCDIDevices", 34},
    {"ElasticIndexedJob", 34},
    {"LegacySidecarContainers", 34},
    {"PodDisruptionConditions", 34},
    {"StatefulSetStartOrdinal", 34},
    // 35: v1.34.12 against v1.35.12
    {"AllowServiceLBStatusOnNonLB", 35},
    {"ComponentSLIs", 35},
    {"CronJobsScheduledAnnotation", 35},
    {"LoadBalancerIPMode", 35},
    {"PodIndexLabel", 35},
    {"ProbeHostPodSecurityStandards", 35},
    {"SizeMemoryBackedVolumes", 35},
    {"StatefulSetAutoDeletePVC", 35},
    {"StrictCostEnforcementForVAP", 35},
    {"StrictCostEnforcementForWebhooks", 35},
    {"UserNamespacesPodSecurityStandards", 35},
    // 36: v1.35.12 against v1.36.8
    {"CSIMigrationPortworx", 36},
    {"HonorPVReclaimPolicy", 36},
    {"InPlacePodVerticalScalingAllocatedStatus", 36},
    {"InTreePluginPortworxUnregister", 36},
    {"MemoryManager", 36},
    {"ServiceTrafficDistribution", 36},
    {"StructuredAuthorizationConfiguration", 36},
    {"TopologyAwareHints", 36},
    {"WatchFromStorageWithoutResourceVersion", 36},
    // 37: v1.36.8 against v1.37.3
    {"APIServerTracing", 37},
    {"AnonymousAuthConfigurableEndpoints", 37},
    {"AnyVolumeDataSource", 37},
    {"AuthorizeNodeWithSelectors", 37},
    {"AuthorizeWithSelectors", 37},
    {"BtreeWatchCache", 37},
    {"ConsistentListFromCache", 37},
    {"GangScheduling", 37},
    {"JobBackoffLimitPerIndex", 37},
    {"JobPodReplacementPolicy", 37},
    {"JobSuccessPolicy", 37},
    {"LogarithmicScaleDown", 37},
    {"OrderedNamespaceDeletion", 37},
    {"PodLifecycleSleepAction", 37},
    {"PodLifecycleSleepActionAllowZero", 37},
    {"PreventStaticPodAPIReferences", 37},
    {"RelaxedDNSSearchValidation", 37},
    {"ResilientWatchCacheInitialization", 37},
    {"RetryGenerateName", 37},
    {"SchedulerQueueingHints", 37},
    {"SidecarContainers", 37},
    {"StreamingCollectionEncodingToJSON", 37},
    {"StreamingCollectionEncodingToProtobuf", 37},
    {"StructuredAuthenticationConfiguration", 37},
    {"WorkloadAwarePreemption", 37},
    // 38: v1.37.3 against v1.38.0-rc.0
    {"AggregatedDiscoveryRemoveBetaType", 38},
    {"AllowOverwriteTerminationGracePeriodSeconds", 38},
    {"CRDValidationRatcheting", 38},
    {"CustomResourceFieldSelectors", 38},
    {"DisableAllocatorDualWrite", 38},
    {"DynamicResourceAllocation", 38},
    {"ExecProbeTimeout", 38},
    {"InPlacePodVerticalScaling", 38},
    {"JobManagedBy", 38},
    {"KubeletTracing", 38},
    {"MatchLabelKeysInPodAffinity", 38},
    {"MultiCIDRServiceAllocator", 38},
    {"NFTablesProxyMode", 38},
    {"NodeSwap", 38},
    {"PodGroupPreemptionPolicy", 38},
    {"PodSchedulingReadiness", 38},
    {"PreferSameTrafficDistribution", 38},
    {"RecoverVolumeExpansionFailure", 38},
    {"RecursiveReadOnlyMounts", 38},
    {"RelaxedEnvironmentVariableValidation", 38},
    {"SeparateTaintEvictionController", 38},
    {"ServiceAccountTokenJTI", 38},
    {"ServiceAccountTokenNodeBinding", 38},
    {"ServiceAccountTokenNodeBindingValidation", 38},
    {"ServiceAccountTokenPodNodeInfo", 38},
    {"SupplementalGroupsPolicy", 38},
    {"SystemdWatchdog", 38},
    {"WinDSR", 38},
    {"WinOverlay", 38},
    {"WindowsHostNetwork", 38},
};

constexpr LockedGate kLockedGates[] = {
    // 30: v1.29.15 against v1.30.14
    {"AdmissionWebhookMatchConditions", 30, true},
    {"AggregatedDiscoveryEndpoint", 30, true},
    {"CloudDualStackNodeIPs", 30, true},
    {"ConsistentHTTPGetHandlers", 30, true},
    {"HPAContainerMetrics", 30, true},
    {"LegacyServiceAccountTokenCleanUp", 30, true},
    {"MinDomainsInPodTopologySpread", 30, true},
    {"NewVolumeManagerReconstruction", 30, true},
    {"PodHostIPs", 30, true},
    {"PodSchedulingReadiness", 30, true},
    {"StableLoadBalancerNodeSet", 30, true},
    {"ValidatingAdmissionPolicy", 30, true},
    {"ZeroLimitedNominalConcurrencyShares", 30, true},
    // 31: v1.30.14 against v1.31.14
    {"AppArmor", 31, true},
    {"AppArmorFields", 31, true},
    {"DevicePluginCDIDevices", 31, true},
    {"DisableCloudProviders", 31, true},
    {"DisableKubeletCloudCredentialProviders", 31, true},
    {"ElasticIndexedJob", 31, true},
    {"JobPodFailurePolicy", 31, true},
    {"KubeProxyDrainingTerminatingNodes", 31, true},
    {"LogarithmicScaleDown", 31, true},
    {"PDBUnhealthyPodEvictionPolicy", 31, true},
    {"PersistentVolumeLastPhaseTransitionTime", 31, true},
    {"PodDisruptionConditions", 31, true},
    {"StatefulSetStartOrdinal", 31, true},
    // 32: v1.31.14 against v1.32.13
    {"AllowServiceLBStatusOnNonLB", 32, false},
    {"CronJobsScheduledAnnotation", 32, true},
    {"CustomResourceFieldSelectors", 32, true},
    {"LoadBalancerIPMode", 32, true},
    {"MemoryManager", 32, true},
    {"PodIndexLabel", 32, true},
    {"RetryGenerateName", 32, true},
    {"ServiceAccountTokenJTI", 32, true},
    {"ServiceAccountTokenNodeBindingValidation", 32, true},
    {"ServiceAccountTokenPodNodeInfo", 32, true},
    {"SizeMemoryBackedVolumes", 32, true},
    {"StatefulSetAutoDeletePVC", 32, true},
    {"StrictCostEnforcementForVAP", 32, true},
    {"StrictCostEnforcementForWebhooks", 32, true},
    {"StructuredAuthorizationConfiguration", 32, true},
    // 33: v1.32.13 against v1.33.13
    {"AnyVolumeDataSource", 33, true},
    {"BtreeWatchCache", 33, true},
    {"CPUManagerPolicyOptions", 33, true},
    {"CRDValidationRatcheting", 33, true},
    {"CSIMigrationPortworx", 33, true},
    {"ComponentSLIs", 33, true},
    {"HonorPVReclaimPolicy", 33, true},
    {"JobBackoffLimitPerIndex", 33, true},
    {"JobSuccessPolicy", 33, true},
    {"MatchLabelKeysInPodAffinity", 33, true},
    {"NFTablesProxyMode", 33, true},
    {"NodeInclusionPolicyInPodTopologySpread", 33, true},
    {"RecursiveReadOnlyMounts", 33, true},
    {"ServiceAccountTokenNodeBinding", 33, true},
    {"ServiceTrafficDistribution", 33, true},
    {"SidecarContainers", 33, true},
    {"TopologyAwareHints", 33, true},
    {"WatchFromStorageWithoutResourceVersion", 33, false},
    // 34: v1.33.13 against v1.34.12
    {"APIServerTracing", 34, true},
    {"AnonymousAuthConfigurableEndpoints", 34, true},
    {"AuthorizeNodeWithSelectors", 34, true},
    {"AuthorizeWithSelectors", 34, true},
    {"ConsistentListFromCache", 34, true},
    {"JobPodReplacementPolicy", 34, true},
    {"KubeletCgroupDriverFromCRI", 34, true},
    {"KubeletTracing", 34, true},
    {"MultiCIDRServiceAllocator", 34, true},
    {"NodeSwap", 34, true},
    {"OrderedNamespaceDeletion", 34, true},
    {"PodLifecycleSleepAction", 34, true},
    {"PodLifecycleSleepActionAllowZero", 34, true},
    {"ProbeHostPodSecurityStandards", 34, true},
    {"RecoverVolumeExpansionFailure", 34, true},
    {"RelaxedDNSSearchValidation", 34, true},
    {"RelaxedEnvironmentVariableValidation", 34, true},
    {"ResilientWatchCacheInitialization", 34, true},
    {"SchedulerQueueingHints", 34, true},
    {"SeparateTaintEvictionController", 34, true},
    {"StreamingCollectionEncodingToJSON", 34, true},
    {"StreamingCollectionEncodingToProtobuf", 34, true},
    {"StructuredAuthenticationConfiguration", 34, true},
    {"WinDSR", 34, true},
    {"WinOverlay", 34, true},
    // 35: v1.34.12 against v1.35.12
    {"AggregatedDiscoveryRemoveBetaType", 35, true},
    {"AllowOverwriteTerminationGracePeriodSeconds", 35, false},
    {"DisableAllocatorDualWrite", 35, true},
    {"DynamicResourceAllocation", 35, true},
    {"ExecProbeTimeout", 35, true},
    {"ImageMaximumGCAge", 35, true},
    {"InPlacePodVerticalScaling", 35, true},
    {"JobManagedBy", 35, true},
    {"PodObservedGenerationTracking", 35, true},
    {"PreferSameTrafficDistribution", 35, true},
    {"SupplementalGroupsPolicy", 35, true},
    {"SystemdWatchdog", 35, true},
    // 36: v1.35.12 against v1.36.8
    {"CSIServiceAccountTokenSecrets", 36, true},
    {"DRAAdminAccess", 36, true},
    {"DeclarativeValidation", 36, true},
    {"DisableNodeKubeProxyVersion", 36, true},
    {"ExternalServiceAccountTokenSigner", 36, true},
    {"GitRepoVolumeDriver", 36, false},
    {"ImageVolume", 36, true},
    {"InOrderInformers", 36, true},
    {"KubeletFineGrainedAuthz", 36, true},
    {"KubeletPSI", 36, true},
    {"KubeletPodResourcesDynamicResources", 36, true},
    {"KubeletPodResourcesGet", 36, true},
    {"MutableCSINodeAllocatableCount", 36, true},
    {"NodeLogQuery", 36, true},
    {"ProcMountType", 36, true},
    {"SELinuxChangePolicy", 36, true},
    {"SELinuxMountReadWriteOncePod", 36, true},
    {"SeparateCacheWatchRPC", 36, false},
    {"TopologyManagerPolicyOptions", 36, true},
    {"UserNamespacesSupport", 36, true},
    {"VolumeAttributesClass", 36, true},
    // 37: v1.36.8 against v1.37.3
    {"DRAExtendedResource", 37, true},
    {"DRAPrioritizedList", 37, true},
    {"DRAResourceClaimDeviceStatus", 37, true},
    {"DeclarativeValidationTakeover", 37, false},
    {"DisableCPUQuotaWithExclusiveCPUs", 37, true},
    {"HPAConfigurableTolerance", 37, true},
    {"HostnameOverride", 37, true},
    {"InPlacePodVerticalScalingInitContainers", 37, true},
    {"NodeDeclaredFeatures", 37, true},
    {"PLEGOnDemandRelist", 37, true},
    {"PodReadyToStartContainersCondition", 37, true},
    {"RelaxedServiceNameValidation", 37, true},
    {"WatchCacheInitializationPostStartHook", 37, true},
    // 38: v1.37.3 against v1.38.0-rc.0
    {"AuthorizePodWebsocketUpgradeCreatePermission", 38, true},
    {"DRADeviceBindingConditions", 38, true},
    {"DRADeviceTaintRules", 38, true},
    {"DRADeviceTaints", 38, true},
    {"DRAPartitionableDevices", 38, true},
    {"ExtendWebSocketsToKubelet", 38, true},
    {"HPAGeneration", 38, true},
    {"InPlacePodLevelResourcesVerticalScaling", 38, true},
    {"PodCertificateRequest", 38, true},
    {"PodLevelResources", 38, true},
    {"PodLevelResourcesFixDefaulting", 38, true},
    {"PodLevelResourcesFixKubeletQOSClass", 38, true},
    {"PortForwardWebsockets", 38, true},
    {"StrictIPCIDRValidation", 38, true},
    {"TranslateStreamCloseWebsocketRequests", 38, true},
    {"WatchList", 38, true},
    {"WatchListClient", 38, true},
};

// From the changelogs. A feature gate can bring gitRepo back up to v1.35.
constexpr RemovedVolumeType kVolumeTypes[] = {
    {"cephfs", 31, "move them to Ceph's CSI driver first"},
    {"rbd", 31, "move them to Ceph's CSI driver first"},
    {"gitRepo", 33, "let an init container clone the repository into an emptyDir instead"},
};

// From etcd's upgrade guides.
constexpr EtcdFloor kEtcdFloors[] = {{6, 32, false}, {7, 11, true}};

// From the urgent notes of the changelogs.
constexpr UpgradeNote kNotes[] = {
    {37, "If scheduling.k8s.io/v1alpha2 is enabled, delete its objects before the upgrade."},
    {37,
     "SELinuxMount is on: pods that share a volume under different SELinux labels may not start."},
    {37, "eventRecordQPS: 0 in the kubelet's configuration now means no limit."},
    {37, "The kubelet logs its configuration: check who may read nodes/logs."},
};

}  // namespace

std::string RemovedFlag::release() const {
  return (component == "etcd" ? "etcd 3." : "v1.") + std::to_string(minor);
}

std::string RemovedFlag::remedy() const {
  if (flag == "pod-infra-container-image")
    return "remove it; the sandbox image is set in the container runtime's configuration";
  if (component == "etcd" && flag.starts_with("experimental-"))
    return "replace it with the flag or feature gate that the running version's `etcd --help` "
           "names";
  return "remove it";
}

const RemovedFlag* find_removed_flag(std::string_view component, std::string flag, unsigned minor) {
  using Rows = std::span<const RemovedFlag>;
  std::ranges::replace(flag, '_', '-');
  for (const auto& row : component == "etcd" ? Rows(kEtcdFlags) : Rows(kFlags))
    if (row.component == component && row.flag == flag && row.minor <= minor) return &row;
  return nullptr;
}

const RemovedListEntry* find_removed_entry(std::string_view flag, std::string_view entry,
                                           unsigned minor) {
  std::span<const RemovedListEntry> rows;
  if (flag == "runtime-config") rows = kApiVersions;
  if (flag == "enable-admission-plugins" || flag == "disable-admission-plugins" ||
      flag == "admission-control")
    rows = kAdmissionPlugins;
  const auto key = trim(entry.substr(0, entry.find('=')));
  for (const auto& row : rows)
    if (row.minor <= minor && (key == row.name || key.starts_with(std::string(row.name) + "/")))
      return &row;
  return nullptr;
}

std::span<const RemovedVolumeType> removed_volume_types() { return kVolumeTypes; }
std::span<const EtcdFloor> etcd_floors() { return kEtcdFloors; }
std::span<const UpgradeNote> upgrade_notes() { return kNotes; }
std::span<const RemovedApi> removed_apis() { return kApis; }
std::span<const RemovedGate> removed_gates() { return kRemovedGates; }
std::span<const LockedGate> locked_gates() { return kLockedGates; }

}  // namespace kcluster
