// Made by tools/generate/kubernetes/schema from k8s.io/api v0.16.15 to v0.38.0 (Apache-2.0, see NOTICE). Not to be edited.
/* oxlint-disable max-lines */

/** The Kubernetes releases whose kinds and fields are in the table. 16 stands for 1.16. */
export const knownReleases = { first: 16, last: 38 } as const;

/**
 * Kinds: "= apiVersion package kind...". Types: "package.Type field=number:type...", a type of the same package without
 * its package. s string, y bytes, b bool, i int32, l int64, f double, e a message with a list of strings, @ a type with
 * a JSON form of its own. Before a type: * list, % map by string, < its fields belong to the parent. ? after it: the
 * zero value is left out. ~first-last at the end: the releases that serve the kind, or in which the field's type has
 * the field. A bound is missing if it excludes nothing.
 */
export const schemaText = `
= admissionregistration.k8s.io/v1 admissionregistration/v1 MutatingAdmissionPolicyBinding~36- MutatingAdmissionPolicy~36- MutatingWebhookConfiguration ValidatingAdmissionPolicyBinding~30- ValidatingAdmissionPolicy~30- ValidatingWebhookConfiguration
= admissionregistration.k8s.io/v1alpha1 admissionregistration/v1alpha1 MutatingAdmissionPolicyBinding~32- MutatingAdmissionPolicy~32- ValidatingAdmissionPolicyBinding~26-31 ValidatingAdmissionPolicy~26-31
= admissionregistration.k8s.io/v1beta1 admissionregistration/v1beta1 MutatingAdmissionPolicyBinding~34- MutatingAdmissionPolicy~34- MutatingWebhookConfiguration~-21 ValidatingAdmissionPolicyBinding~28-33 ValidatingAdmissionPolicy~28-33 ValidatingWebhookConfiguration~-21
= apps/v1 apps/v1 ControllerRevision DaemonSet Deployment ReplicaSet StatefulSet
= apps/v1beta1 apps/v1beta1 ControllerRevision~-15 Deployment~-15 Scale~-15 StatefulSet~-15
= apps/v1beta2 apps/v1beta2 ControllerRevision~-15 DaemonSet~-15 Deployment~-15 ReplicaSet~-15 Scale~-15 StatefulSet~-15
= auditregistration.k8s.io/v1alpha1 auditregistration/v1alpha1 AuditSink~-18
= authentication.k8s.io/v1 authentication/v1 SelfSubjectReview~28- TokenRequest TokenReview
= authentication.k8s.io/v1alpha1 authentication/v1alpha1 SelfSubjectReview~26-31
= authentication.k8s.io/v1beta1 authentication/v1beta1 SelfSubjectReview~27-32 TokenReview~-21
= authorization.k8s.io/v1 authorization/v1 LocalSubjectAccessReview SelfSubjectAccessReview SelfSubjectRulesReview SubjectAccessReview
= authorization.k8s.io/v1alpha1 authorization/v1alpha1 AuthorizationConditionsReview~38-
= authorization.k8s.io/v1beta1 authorization/v1beta1 LocalSubjectAccessReview~-21 SelfSubjectAccessReview~-21 SelfSubjectRulesReview~-21 SubjectAccessReview~-21
= autoscaling/v1 autoscaling/v1 HorizontalPodAutoscaler Scale
= autoscaling/v2 autoscaling/v2 HorizontalPodAutoscaler~23-
= autoscaling/v2beta1 autoscaling/v2beta1 HorizontalPodAutoscaler~-24
= autoscaling/v2beta2 autoscaling/v2beta2 HorizontalPodAutoscaler~-25
= batch/v1 batch/v1 CronJob~21- Job
= batch/v1beta1 batch/v1beta1 CronJob~-24 JobTemplate~-24
= batch/v2alpha1 batch/v2alpha1 CronJob~-20 JobTemplate~-20
= certificates.k8s.io/v1 certificates/v1 CertificateSigningRequest~19- ClusterTrustBundle~37- PodCertificateRequest~37-
= certificates.k8s.io/v1alpha1 certificates/v1alpha1 ClusterTrustBundle~27-36 PodCertificateRequest~34-34
= certificates.k8s.io/v1beta1 certificates/v1beta1 CertificateSigningRequest~-21 ClusterTrustBundle~33- PodCertificateRequest~35-
= coordination.k8s.io/v1 coordination/v1 Lease
= coordination.k8s.io/v1alpha1 coordination/v1alpha1 LeaseCandidate~31-31
= coordination.k8s.io/v1alpha2 coordination/v1alpha2 LeaseCandidate~32-
= coordination.k8s.io/v1beta1 coordination/v1beta1 LeaseCandidate~33- Lease~-21
= discovery.k8s.io/v1 discovery/v1 EndpointSlice~21-
= discovery.k8s.io/v1alpha1 discovery/v1alpha1 EndpointSlice~-20
= discovery.k8s.io/v1beta1 discovery/v1beta1 EndpointSlice~17-24
= events.k8s.io/v1 events/v1 Event~19-
= events.k8s.io/v1beta1 events/v1beta1 Event~-24
= extensions/v1beta1 extensions/v1beta1 DaemonSet~-15 Deployment~-15 Ingress~-21 NetworkPolicy~-15 PodSecurityPolicy~-15 ReplicaSet~-15 Scale~-15
= flowcontrol.apiserver.k8s.io/v1 flowcontrol/v1 FlowSchema~29- PriorityLevelConfiguration~29-
= flowcontrol.apiserver.k8s.io/v1alpha1 flowcontrol/v1alpha1 FlowSchema~17-20 PriorityLevelConfiguration~17-20
= flowcontrol.apiserver.k8s.io/v1beta1 flowcontrol/v1beta1 FlowSchema~20-25 PriorityLevelConfiguration~20-25
= flowcontrol.apiserver.k8s.io/v1beta2 flowcontrol/v1beta2 FlowSchema~23-28 PriorityLevelConfiguration~23-28
= flowcontrol.apiserver.k8s.io/v1beta3 flowcontrol/v1beta3 FlowSchema~26-31 PriorityLevelConfiguration~26-31
= internal.apiserver.k8s.io/v1alpha1 apiserverinternal/v1alpha1 StorageVersion~20-
= lifecycle.k8s.io/v1alpha1 lifecycle/v1alpha1 EvictionRequest~37- Eviction~37-
= networking.k8s.io/v1 networking/v1 IPAddress~33- IngressClass~19- Ingress~19- NetworkPolicy ServiceCIDR~33-
= networking.k8s.io/v1alpha1 networking/v1alpha1 ClusterCIDR~25-28 IPAddress~27-32 ServiceCIDR~29-32
= networking.k8s.io/v1beta1 networking/v1beta1 IPAddress~31-36 IngressClass~18-21 Ingress~-21 ServiceCIDR~31-36
= node.k8s.io/v1 node/v1 RuntimeClass~20-
= node.k8s.io/v1alpha1 node/v1alpha1 RuntimeClass
= node.k8s.io/v1beta1 node/v1beta1 RuntimeClass~-24
= policy/v1 policy/v1 Eviction~22- PodDisruptionBudget~21-
= policy/v1beta1 policy/v1beta1 Eviction~-24 PodDisruptionBudget~-24 PodSecurityPolicy~-24
= rbac.authorization.k8s.io/v1 rbac/v1 ClusterRole ClusterRoleBinding Role RoleBinding
= rbac.authorization.k8s.io/v1alpha1 rbac/v1alpha1 ClusterRole ClusterRoleBinding Role RoleBinding
= rbac.authorization.k8s.io/v1beta1 rbac/v1beta1 ClusterRoleBinding~-21 ClusterRole~-21 RoleBinding~-21 Role~-21
= resource.k8s.io/v1 resource/v1 DeviceClass~34- DeviceTaintRule~37- ResourceClaimTemplate~34- ResourceClaim~34- ResourceSlice~34-
= resource.k8s.io/v1alpha1 resource/v1alpha1 PodScheduling~26-26 ResourceClaimTemplate~26-26 ResourceClaim~26-26 ResourceClass~26-26
= resource.k8s.io/v1alpha2 resource/v1alpha2 PodSchedulingContext~27-30 ResourceClaimParameters~30-30 ResourceClaimTemplate~27-30 ResourceClaim~27-30 ResourceClassParameters~30-30 ResourceClass~27-30 ResourceSlice~30-30
= resource.k8s.io/v1alpha3 resource/v1alpha3 DeviceClass~31-33 DeviceTaintRule~33- PodSchedulingContext~31-31 ResourceClaimTemplate~31-33 ResourceClaim~31-33 ResourcePoolStatusRequest~36- ResourceSlice~31-33
= resource.k8s.io/v1beta1 resource/v1beta1 DeviceClass~32-37 ResourceClaimTemplate~32-37 ResourceClaim~32-37 ResourceSlice~32-37
= resource.k8s.io/v1beta2 resource/v1beta2 DeviceClass~33- DeviceTaintRule~36- ResourceClaimTemplate~33- ResourceClaim~33- ResourceSlice~33-
= scheduling.k8s.io/v1 scheduling/v1 PriorityClass
= scheduling.k8s.io/v1alpha1 scheduling/v1alpha1 PriorityClass~-35 Workload~35-35
= scheduling.k8s.io/v1alpha2 scheduling/v1alpha2 PodGroup~36-36 Workload~36-36
= scheduling.k8s.io/v1alpha3 scheduling/v1alpha3 CompositePodGroup~37- PodGroup~37- Workload~37-
= scheduling.k8s.io/v1beta1 scheduling/v1beta1 CompositePodGroup~38- PodGroup~37- PriorityClass~-21 Workload~37-
= settings.k8s.io/v1alpha1 settings/v1alpha1 PodPreset~-19
= storage.k8s.io/v1 storage/v1 CSIDriver~18- CSINode~17- CSIStorageCapacity~24- StorageClass VolumeAttachment VolumeAttributesClass~34-
= storage.k8s.io/v1alpha1 storage/v1alpha1 CSIStorageCapacity~19-23 VolumeAttachment~-23 VolumeAttributesClass~29-34
= storage.k8s.io/v1beta1 storage/v1beta1 CSIDriver~-21 CSINode~-21 CSIStorageCapacity~21-26 StorageClass~-21 VolumeAttachment~-21 VolumeAttributesClass~31-36
= storagemigration.k8s.io/v1 storagemigration/v1 StorageVersionMigration~37-
= storagemigration.k8s.io/v1alpha1 storagemigration/v1alpha1 StorageVersionMigration~30-34
= storagemigration.k8s.io/v1beta1 storagemigration/v1beta1 StorageVersionMigration~35-
= v1 core/v1 Binding ComponentStatus ConfigMap Endpoints EphemeralContainers~-21 Event LimitRange Namespace Node PersistentVolume PersistentVolumeClaim Pod PodStatusResult~-36 PodTemplate RangeAllocation ReplicationController ResourceQuota Secret Service ServiceAccount
admission/v1.AdmissionRequest uid=1:s kind=2:meta/v1.GroupVersionKind resource=3:meta/v1.GroupVersionResource subResource=4:s? requestKind=13:meta/v1.GroupVersionKind requestResource=14:meta/v1.GroupVersionResource requestSubResource=15:s? name=5:s? namespace=6:s? operation=7:s userInfo=8:authentication/v1.UserInfo object=9:@json oldObject=10:@json dryRun=11:b options=12:@json
admissionregistration/v1.ApplyConfiguration expression=1:s?
admissionregistration/v1.AuditAnnotation key=1:s valueExpression=2:s
admissionregistration/v1.ExpressionWarning fieldRef=2:s warning=3:s
admissionregistration/v1.JSONPatch expression=1:s?
admissionregistration/v1.MatchCondition name=1:s expression=2:s
admissionregistration/v1.MatchResources namespaceSelector=1:meta/v1.LabelSelector objectSelector=2:meta/v1.LabelSelector resourceRules=3:*NamedRuleWithOperations excludeResourceRules=4:*NamedRuleWithOperations matchPolicy=7:s
admissionregistration/v1.MutatingAdmissionPolicy metadata=1:meta/v1.ObjectMeta spec=2:MutatingAdmissionPolicySpec
admissionregistration/v1.MutatingAdmissionPolicyBinding metadata=1:meta/v1.ObjectMeta spec=2:MutatingAdmissionPolicyBindingSpec
admissionregistration/v1.MutatingAdmissionPolicyBindingSpec policyName=1:s? paramRef=2:ParamRef matchResources=3:MatchResources
admissionregistration/v1.MutatingAdmissionPolicySpec paramKind=1:ParamKind matchConstraints=2:MatchResources variables=3:*Variable mutations=4:*Mutation failurePolicy=5:s matchConditions=6:*MatchCondition reinvocationPolicy=7:s?
admissionregistration/v1.MutatingWebhook name=1:s clientConfig=2:WebhookClientConfig rules=3:*RuleWithOperations failurePolicy=4:s matchPolicy=9:s namespaceSelector=5:meta/v1.LabelSelector objectSelector=11:meta/v1.LabelSelector sideEffects=6:s timeoutSeconds=7:i admissionReviewVersions=8:*s reinvocationPolicy=10:s matchConditions=12:*MatchCondition~27-
admissionregistration/v1.MutatingWebhookConfiguration metadata=1:meta/v1.ObjectMeta webhooks=2:*MutatingWebhook
admissionregistration/v1.Mutation patchType=2:s applyConfiguration=3:ApplyConfiguration jsonPatch=4:JSONPatch
admissionregistration/v1.NamedRuleWithOperations resourceNames=1:*s =2:<RuleWithOperations
admissionregistration/v1.ParamKind apiVersion=1:s? kind=2:s?
admissionregistration/v1.ParamRef name=1:s? namespace=2:s? selector=3:meta/v1.LabelSelector parameterNotFoundAction=4:s
admissionregistration/v1.Rule apiGroups=1:*s apiVersions=2:*s resources=3:*s scope=4:s
admissionregistration/v1.RuleWithOperations operations=1:*s =2:<Rule
admissionregistration/v1.ServiceReference namespace=1:s name=2:s path=3:s port=4:i
admissionregistration/v1.TypeChecking expressionWarnings=1:*ExpressionWarning
admissionregistration/v1.ValidatingAdmissionPolicy metadata=1:meta/v1.ObjectMeta spec=2:ValidatingAdmissionPolicySpec status=3:ValidatingAdmissionPolicyStatus
admissionregistration/v1.ValidatingAdmissionPolicyBinding metadata=1:meta/v1.ObjectMeta spec=2:ValidatingAdmissionPolicyBindingSpec
admissionregistration/v1.ValidatingAdmissionPolicyBindingSpec policyName=1:s? paramRef=2:ParamRef matchResources=3:MatchResources validationActions=4:*s
admissionregistration/v1.ValidatingAdmissionPolicySpec paramKind=1:ParamKind matchConstraints=2:MatchResources validations=3:*Validation failurePolicy=4:s auditAnnotations=5:*AuditAnnotation matchConditions=6:*MatchCondition variables=7:*Variable
admissionregistration/v1.ValidatingAdmissionPolicyStatus observedGeneration=1:l? typeChecking=2:TypeChecking conditions=3:*meta/v1.Condition
admissionregistration/v1.ValidatingWebhook name=1:s clientConfig=2:WebhookClientConfig rules=3:*RuleWithOperations failurePolicy=4:s matchPolicy=9:s namespaceSelector=5:meta/v1.LabelSelector objectSelector=10:meta/v1.LabelSelector sideEffects=6:s timeoutSeconds=7:i admissionReviewVersions=8:*s matchConditions=11:*MatchCondition~27-
admissionregistration/v1.ValidatingWebhookConfiguration metadata=1:meta/v1.ObjectMeta webhooks=2:*ValidatingWebhook
admissionregistration/v1.Validation expression=1:s message=2:s? reason=3:s messageExpression=4:s?
admissionregistration/v1.Variable name=1:s expression=2:s
admissionregistration/v1.WebhookClientConfig url=3:s service=1:ServiceReference caBundle=2:y
admissionregistration/v1alpha1.ApplyConfiguration expression=1:s?
admissionregistration/v1alpha1.AuditAnnotation key=1:s valueExpression=2:s
admissionregistration/v1alpha1.ExpressionWarning fieldRef=2:s warning=3:s
admissionregistration/v1alpha1.JSONPatch expression=1:s?
admissionregistration/v1alpha1.MatchResources namespaceSelector=1:meta/v1.LabelSelector objectSelector=2:meta/v1.LabelSelector resourceRules=3:*NamedRuleWithOperations excludeResourceRules=4:*NamedRuleWithOperations matchPolicy=7:s
admissionregistration/v1alpha1.MutatingAdmissionPolicy metadata=1:meta/v1.ObjectMeta spec=2:MutatingAdmissionPolicySpec
admissionregistration/v1alpha1.MutatingAdmissionPolicyBinding metadata=1:meta/v1.ObjectMeta spec=2:MutatingAdmissionPolicyBindingSpec
admissionregistration/v1alpha1.MutatingAdmissionPolicyBindingSpec policyName=1:s? paramRef=2:ParamRef matchResources=3:MatchResources
admissionregistration/v1alpha1.MutatingAdmissionPolicySpec paramKind=1:ParamKind matchConstraints=2:MatchResources variables=3:*Variable mutations=4:*Mutation failurePolicy=5:s matchConditions=6:*admissionregistration/v1.MatchCondition reinvocationPolicy=7:s?
admissionregistration/v1alpha1.Mutation patchType=2:s applyConfiguration=3:ApplyConfiguration jsonPatch=4:JSONPatch
admissionregistration/v1alpha1.NamedRuleWithOperations resourceNames=1:*s =2:<admissionregistration/v1.RuleWithOperations
admissionregistration/v1alpha1.ParamKind apiVersion=1:s? kind=2:s?
admissionregistration/v1alpha1.ParamRef name=1:s? namespace=2:s? selector=3:meta/v1.LabelSelector~28- parameterNotFoundAction=4:s~28-
admissionregistration/v1alpha1.TypeChecking expressionWarnings=1:*ExpressionWarning
admissionregistration/v1alpha1.ValidatingAdmissionPolicy metadata=1:meta/v1.ObjectMeta spec=2:ValidatingAdmissionPolicySpec status=3:ValidatingAdmissionPolicyStatus~27-
admissionregistration/v1alpha1.ValidatingAdmissionPolicyBinding metadata=1:meta/v1.ObjectMeta spec=2:ValidatingAdmissionPolicyBindingSpec
admissionregistration/v1alpha1.ValidatingAdmissionPolicyBindingSpec policyName=1:s? paramRef=2:ParamRef matchResources=3:MatchResources validationActions=4:*s~27-
admissionregistration/v1alpha1.ValidatingAdmissionPolicySpec paramKind=1:ParamKind matchConstraints=2:MatchResources validations=3:*Validation failurePolicy=4:s auditAnnotations=5:*AuditAnnotation~27- matchConditions=6:*admissionregistration/v1.MatchCondition~27- variables=7:*Variable~28-
admissionregistration/v1alpha1.ValidatingAdmissionPolicyStatus observedGeneration=1:l? typeChecking=2:TypeChecking conditions=3:*meta/v1.Condition
admissionregistration/v1alpha1.Validation expression=1:s message=2:s? reason=3:s messageExpression=4:s?~27-
admissionregistration/v1alpha1.Variable name=1:s expression=2:s
admissionregistration/v1beta1.ApplyConfiguration expression=1:s?
admissionregistration/v1beta1.AuditAnnotation key=1:s valueExpression=2:s
admissionregistration/v1beta1.ExpressionWarning fieldRef=2:s warning=3:s
admissionregistration/v1beta1.JSONPatch expression=1:s?
admissionregistration/v1beta1.MatchCondition name=1:s expression=2:s
admissionregistration/v1beta1.MatchResources namespaceSelector=1:meta/v1.LabelSelector objectSelector=2:meta/v1.LabelSelector resourceRules=3:*NamedRuleWithOperations excludeResourceRules=4:*NamedRuleWithOperations matchPolicy=7:s
admissionregistration/v1beta1.MutatingAdmissionPolicy metadata=1:meta/v1.ObjectMeta spec=2:MutatingAdmissionPolicySpec
admissionregistration/v1beta1.MutatingAdmissionPolicyBinding metadata=1:meta/v1.ObjectMeta spec=2:MutatingAdmissionPolicyBindingSpec
admissionregistration/v1beta1.MutatingAdmissionPolicyBindingSpec policyName=1:s? paramRef=2:ParamRef matchResources=3:MatchResources
admissionregistration/v1beta1.MutatingAdmissionPolicySpec paramKind=1:ParamKind matchConstraints=2:MatchResources variables=3:*Variable mutations=4:*Mutation failurePolicy=5:s matchConditions=6:*MatchCondition reinvocationPolicy=7:s?
admissionregistration/v1beta1.MutatingWebhook name=1:s clientConfig=2:WebhookClientConfig rules=3:*admissionregistration/v1.RuleWithOperations failurePolicy=4:s matchPolicy=9:s namespaceSelector=5:meta/v1.LabelSelector objectSelector=11:meta/v1.LabelSelector sideEffects=6:s timeoutSeconds=7:i admissionReviewVersions=8:*s reinvocationPolicy=10:s matchConditions=12:*MatchCondition~27-
admissionregistration/v1beta1.MutatingWebhookConfiguration metadata=1:meta/v1.ObjectMeta webhooks=2:*MutatingWebhook
admissionregistration/v1beta1.Mutation patchType=2:s applyConfiguration=3:ApplyConfiguration jsonPatch=4:JSONPatch
admissionregistration/v1beta1.NamedRuleWithOperations resourceNames=1:*s =2:<admissionregistration/v1.RuleWithOperations
admissionregistration/v1beta1.ParamKind apiVersion=1:s? kind=2:s?
admissionregistration/v1beta1.ParamRef name=1:s? namespace=2:s? selector=3:meta/v1.LabelSelector parameterNotFoundAction=4:s
admissionregistration/v1beta1.ServiceReference namespace=1:s name=2:s path=3:s port=4:i
admissionregistration/v1beta1.TypeChecking expressionWarnings=1:*ExpressionWarning
admissionregistration/v1beta1.ValidatingAdmissionPolicy metadata=1:meta/v1.ObjectMeta spec=2:ValidatingAdmissionPolicySpec status=3:ValidatingAdmissionPolicyStatus
admissionregistration/v1beta1.ValidatingAdmissionPolicyBinding metadata=1:meta/v1.ObjectMeta spec=2:ValidatingAdmissionPolicyBindingSpec
admissionregistration/v1beta1.ValidatingAdmissionPolicyBindingSpec policyName=1:s? paramRef=2:ParamRef matchResources=3:MatchResources validationActions=4:*s
admissionregistration/v1beta1.ValidatingAdmissionPolicySpec paramKind=1:ParamKind matchConstraints=2:MatchResources validations=3:*Validation failurePolicy=4:s auditAnnotations=5:*AuditAnnotation matchConditions=6:*MatchCondition variables=7:*Variable
admissionregistration/v1beta1.ValidatingAdmissionPolicyStatus observedGeneration=1:l? typeChecking=2:TypeChecking conditions=3:*meta/v1.Condition
admissionregistration/v1beta1.ValidatingWebhook name=1:s clientConfig=2:WebhookClientConfig rules=3:*admissionregistration/v1.RuleWithOperations failurePolicy=4:s matchPolicy=9:s namespaceSelector=5:meta/v1.LabelSelector objectSelector=10:meta/v1.LabelSelector sideEffects=6:s timeoutSeconds=7:i admissionReviewVersions=8:*s matchConditions=11:*MatchCondition~27-
admissionregistration/v1beta1.ValidatingWebhookConfiguration metadata=1:meta/v1.ObjectMeta webhooks=2:*ValidatingWebhook
admissionregistration/v1beta1.Validation expression=1:s message=2:s? reason=3:s messageExpression=4:s?
admissionregistration/v1beta1.Variable name=1:s expression=2:s
admissionregistration/v1beta1.WebhookClientConfig url=3:s service=1:ServiceReference caBundle=2:y
apiserverinternal/v1alpha1.ServerStorageVersion apiServerID=1:s? encodingVersion=2:s? decodableVersions=3:*s servedVersions=4:*s~28-
apiserverinternal/v1alpha1.StorageVersion metadata=1:meta/v1.ObjectMeta spec=2:StorageVersionSpec status=3:StorageVersionStatus
apiserverinternal/v1alpha1.StorageVersionCondition type=1:s status=2:s observedGeneration=3:l? lastTransitionTime=4:@time reason=5:s message=6:s?
apiserverinternal/v1alpha1.StorageVersionSpec
apiserverinternal/v1alpha1.StorageVersionStatus storageVersions=1:*ServerStorageVersion commonEncodingVersion=2:s conditions=3:*StorageVersionCondition
apps/v1.ControllerRevision metadata=1:meta/v1.ObjectMeta data=2:@json revision=3:l
apps/v1.DaemonSet metadata=1:meta/v1.ObjectMeta spec=2:DaemonSetSpec status=3:DaemonSetStatus
apps/v1.DaemonSetCondition type=1:s status=2:s lastTransitionTime=3:@time reason=4:s? message=5:s?
apps/v1.DaemonSetSpec selector=1:meta/v1.LabelSelector template=2:core/v1.PodTemplateSpec updateStrategy=3:DaemonSetUpdateStrategy minReadySeconds=4:i? revisionHistoryLimit=6:i
apps/v1.DaemonSetStatus currentNumberScheduled=1:i numberMisscheduled=2:i desiredNumberScheduled=3:i numberReady=4:i observedGeneration=5:l? updatedNumberScheduled=6:i? numberAvailable=7:i? numberUnavailable=8:i? collisionCount=9:i conditions=10:*DaemonSetCondition
apps/v1.DaemonSetUpdateStrategy type=1:s? rollingUpdate=2:RollingUpdateDaemonSet
apps/v1.Deployment metadata=1:meta/v1.ObjectMeta spec=2:DeploymentSpec status=3:DeploymentStatus
apps/v1.DeploymentCondition type=1:s status=2:s lastUpdateTime=6:@time lastTransitionTime=7:@time reason=4:s? message=5:s?
apps/v1.DeploymentSchedulingConfiguration schedulingPolicy=1:scheduling/v1.WorkloadPodGroupSchedulingPolicy schedulingConstraints=2:scheduling/v1.WorkloadPodGroupSchedulingConstraints disruptionMode=3:scheduling/v1.WorkloadPodGroupDisruptionMode resourceClaims=4:*scheduling/v1.WorkloadPodGroupResourceClaim
apps/v1.DeploymentSpec replicas=1:i selector=2:meta/v1.LabelSelector template=3:core/v1.PodTemplateSpec strategy=4:DeploymentStrategy minReadySeconds=5:i? revisionHistoryLimit=6:i paused=7:b? progressDeadlineSeconds=9:i scheduling=10:DeploymentSchedulingConfiguration~38-
apps/v1.DeploymentStatus observedGeneration=1:l? replicas=2:i? updatedReplicas=3:i? readyReplicas=7:i? availableReplicas=4:i? unavailableReplicas=5:i? terminatingReplicas=9:i~33- conditions=6:*DeploymentCondition collisionCount=8:i
apps/v1.DeploymentStrategy type=1:s? rollingUpdate=2:RollingUpdateDeployment
apps/v1.ReplicaSet metadata=1:meta/v1.ObjectMeta spec=2:ReplicaSetSpec status=3:ReplicaSetStatus
apps/v1.ReplicaSetCondition type=1:s status=2:s lastTransitionTime=3:@time reason=4:s? message=5:s?
apps/v1.ReplicaSetSpec replicas=1:i minReadySeconds=4:i? selector=2:meta/v1.LabelSelector template=3:core/v1.PodTemplateSpec
apps/v1.ReplicaSetStatus replicas=1:i fullyLabeledReplicas=2:i? readyReplicas=4:i? availableReplicas=5:i? terminatingReplicas=7:i~33- observedGeneration=3:l? conditions=6:*ReplicaSetCondition
apps/v1.RollingUpdateDaemonSet maxUnavailable=1:@intOrString maxSurge=2:@intOrString~21-
apps/v1.RollingUpdateDeployment maxUnavailable=1:@intOrString maxSurge=2:@intOrString
apps/v1.RollingUpdateStatefulSetStrategy partition=1:i maxUnavailable=2:@intOrString~24-
apps/v1.StatefulSet metadata=1:meta/v1.ObjectMeta spec=2:StatefulSetSpec status=3:StatefulSetStatus
apps/v1.StatefulSetCondition type=1:s status=2:s lastTransitionTime=3:@time reason=4:s? message=5:s?
apps/v1.StatefulSetOrdinals start=1:i
apps/v1.StatefulSetPersistentVolumeClaimRetentionPolicy whenDeleted=1:s? whenScaled=2:s?
apps/v1.StatefulSetSpec replicas=1:i selector=2:meta/v1.LabelSelector template=3:core/v1.PodTemplateSpec volumeClaimTemplates=4:*core/v1.PersistentVolumeClaim serviceName=5:s podManagementPolicy=6:s? updateStrategy=7:StatefulSetUpdateStrategy revisionHistoryLimit=8:i minReadySeconds=9:i?~22- persistentVolumeClaimRetentionPolicy=10:StatefulSetPersistentVolumeClaimRetentionPolicy~23- ordinals=11:StatefulSetOrdinals~26-
apps/v1.StatefulSetStatus observedGeneration=1:l? replicas=2:i readyReplicas=3:i? currentReplicas=4:i? updatedReplicas=5:i? currentRevision=6:s? updateRevision=7:s? collisionCount=9:i conditions=10:*StatefulSetCondition availableReplicas=11:i~22-
apps/v1.StatefulSetUpdateStrategy type=1:s? rollingUpdate=2:RollingUpdateStatefulSetStrategy
apps/v1beta1.ControllerRevision metadata=1:meta/v1.ObjectMeta data=2:@json revision=3:l
apps/v1beta1.Deployment metadata=1:meta/v1.ObjectMeta spec=2:DeploymentSpec status=3:DeploymentStatus
apps/v1beta1.DeploymentCondition type=1:s status=2:s lastUpdateTime=6:@time lastTransitionTime=7:@time reason=4:s? message=5:s?
apps/v1beta1.DeploymentSchedulingConfiguration schedulingPolicy=1:scheduling/v1.WorkloadPodGroupSchedulingPolicy schedulingConstraints=2:scheduling/v1.WorkloadPodGroupSchedulingConstraints disruptionMode=3:scheduling/v1.WorkloadPodGroupDisruptionMode resourceClaims=4:*scheduling/v1.WorkloadPodGroupResourceClaim
apps/v1beta1.DeploymentSpec replicas=1:i selector=2:meta/v1.LabelSelector template=3:core/v1.PodTemplateSpec strategy=4:DeploymentStrategy minReadySeconds=5:i? revisionHistoryLimit=6:i paused=7:b? rollbackTo=8:RollbackConfig progressDeadlineSeconds=9:i scheduling=10:DeploymentSchedulingConfiguration~38-
apps/v1beta1.DeploymentStatus observedGeneration=1:l? replicas=2:i? updatedReplicas=3:i? readyReplicas=7:i? availableReplicas=4:i? unavailableReplicas=5:i? terminatingReplicas=9:i~33- conditions=6:*DeploymentCondition collisionCount=8:i
apps/v1beta1.DeploymentStrategy type=1:s? rollingUpdate=2:RollingUpdateDeployment
apps/v1beta1.RollbackConfig revision=1:l?
apps/v1beta1.RollingUpdateDeployment maxUnavailable=1:@intOrString maxSurge=2:@intOrString
apps/v1beta1.RollingUpdateStatefulSetStrategy partition=1:i maxUnavailable=2:@intOrString~24-
apps/v1beta1.Scale metadata=1:meta/v1.ObjectMeta spec=2:ScaleSpec status=3:ScaleStatus
apps/v1beta1.ScaleSpec replicas=1:i?
apps/v1beta1.ScaleStatus replicas=1:i selector=2:%s targetSelector=3:s?
apps/v1beta1.StatefulSet metadata=1:meta/v1.ObjectMeta spec=2:StatefulSetSpec status=3:StatefulSetStatus
apps/v1beta1.StatefulSetCondition type=1:s status=2:s lastTransitionTime=3:@time reason=4:s? message=5:s?
apps/v1beta1.StatefulSetOrdinals start=1:i
apps/v1beta1.StatefulSetPersistentVolumeClaimRetentionPolicy whenDeleted=1:s? whenScaled=2:s?
apps/v1beta1.StatefulSetSpec replicas=1:i selector=2:meta/v1.LabelSelector template=3:core/v1.PodTemplateSpec volumeClaimTemplates=4:*core/v1.PersistentVolumeClaim serviceName=5:s podManagementPolicy=6:s? updateStrategy=7:StatefulSetUpdateStrategy revisionHistoryLimit=8:i minReadySeconds=9:i?~22- persistentVolumeClaimRetentionPolicy=10:StatefulSetPersistentVolumeClaimRetentionPolicy~23- ordinals=11:StatefulSetOrdinals~26-
apps/v1beta1.StatefulSetStatus observedGeneration=1:l replicas=2:i readyReplicas=3:i? currentReplicas=4:i? updatedReplicas=5:i? currentRevision=6:s? updateRevision=7:s? collisionCount=9:i conditions=10:*StatefulSetCondition availableReplicas=11:i~22-
apps/v1beta1.StatefulSetUpdateStrategy type=1:s? rollingUpdate=2:RollingUpdateStatefulSetStrategy
apps/v1beta2.ControllerRevision metadata=1:meta/v1.ObjectMeta data=2:@json revision=3:l
apps/v1beta2.DaemonSet metadata=1:meta/v1.ObjectMeta spec=2:DaemonSetSpec status=3:DaemonSetStatus
apps/v1beta2.DaemonSetCondition type=1:s status=2:s lastTransitionTime=3:@time reason=4:s? message=5:s?
apps/v1beta2.DaemonSetSpec selector=1:meta/v1.LabelSelector template=2:core/v1.PodTemplateSpec updateStrategy=3:DaemonSetUpdateStrategy minReadySeconds=4:i? revisionHistoryLimit=6:i
apps/v1beta2.DaemonSetStatus currentNumberScheduled=1:i numberMisscheduled=2:i desiredNumberScheduled=3:i numberReady=4:i observedGeneration=5:l? updatedNumberScheduled=6:i? numberAvailable=7:i? numberUnavailable=8:i? collisionCount=9:i conditions=10:*DaemonSetCondition
apps/v1beta2.DaemonSetUpdateStrategy type=1:s? rollingUpdate=2:RollingUpdateDaemonSet
apps/v1beta2.Deployment metadata=1:meta/v1.ObjectMeta spec=2:DeploymentSpec status=3:DeploymentStatus
apps/v1beta2.DeploymentCondition type=1:s status=2:s lastUpdateTime=6:@time lastTransitionTime=7:@time reason=4:s? message=5:s?
apps/v1beta2.DeploymentSchedulingConfiguration schedulingPolicy=1:scheduling/v1.WorkloadPodGroupSchedulingPolicy schedulingConstraints=2:scheduling/v1.WorkloadPodGroupSchedulingConstraints disruptionMode=3:scheduling/v1.WorkloadPodGroupDisruptionMode resourceClaims=4:*scheduling/v1.WorkloadPodGroupResourceClaim
apps/v1beta2.DeploymentSpec replicas=1:i selector=2:meta/v1.LabelSelector template=3:core/v1.PodTemplateSpec strategy=4:DeploymentStrategy minReadySeconds=5:i? revisionHistoryLimit=6:i paused=7:b? progressDeadlineSeconds=9:i scheduling=10:DeploymentSchedulingConfiguration~38-
apps/v1beta2.DeploymentStatus observedGeneration=1:l? replicas=2:i? updatedReplicas=3:i? readyReplicas=7:i? availableReplicas=4:i? unavailableReplicas=5:i? terminatingReplicas=9:i~33- conditions=6:*DeploymentCondition collisionCount=8:i
apps/v1beta2.DeploymentStrategy type=1:s? rollingUpdate=2:RollingUpdateDeployment
apps/v1beta2.ReplicaSet metadata=1:meta/v1.ObjectMeta spec=2:ReplicaSetSpec status=3:ReplicaSetStatus
apps/v1beta2.ReplicaSetCondition type=1:s status=2:s lastTransitionTime=3:@time reason=4:s? message=5:s?
apps/v1beta2.ReplicaSetSpec replicas=1:i minReadySeconds=4:i? selector=2:meta/v1.LabelSelector template=3:core/v1.PodTemplateSpec
apps/v1beta2.ReplicaSetStatus replicas=1:i fullyLabeledReplicas=2:i? readyReplicas=4:i? availableReplicas=5:i? terminatingReplicas=7:i~33- observedGeneration=3:l? conditions=6:*ReplicaSetCondition
apps/v1beta2.RollingUpdateDaemonSet maxUnavailable=1:@intOrString maxSurge=2:@intOrString~21-
apps/v1beta2.RollingUpdateDeployment maxUnavailable=1:@intOrString maxSurge=2:@intOrString
apps/v1beta2.RollingUpdateStatefulSetStrategy partition=1:i maxUnavailable=2:@intOrString~24-
apps/v1beta2.Scale metadata=1:meta/v1.ObjectMeta spec=2:ScaleSpec status=3:ScaleStatus
apps/v1beta2.ScaleSpec replicas=1:i?
apps/v1beta2.ScaleStatus replicas=1:i selector=2:%s targetSelector=3:s?
apps/v1beta2.StatefulSet metadata=1:meta/v1.ObjectMeta spec=2:StatefulSetSpec status=3:StatefulSetStatus
apps/v1beta2.StatefulSetCondition type=1:s status=2:s lastTransitionTime=3:@time reason=4:s? message=5:s?
apps/v1beta2.StatefulSetOrdinals start=1:i
apps/v1beta2.StatefulSetPersistentVolumeClaimRetentionPolicy whenDeleted=1:s? whenScaled=2:s?
apps/v1beta2.StatefulSetSpec replicas=1:i selector=2:meta/v1.LabelSelector template=3:core/v1.PodTemplateSpec volumeClaimTemplates=4:*core/v1.PersistentVolumeClaim serviceName=5:s podManagementPolicy=6:s? updateStrategy=7:StatefulSetUpdateStrategy revisionHistoryLimit=8:i minReadySeconds=9:i?~22- persistentVolumeClaimRetentionPolicy=10:StatefulSetPersistentVolumeClaimRetentionPolicy~23- ordinals=11:StatefulSetOrdinals~26-
apps/v1beta2.StatefulSetStatus observedGeneration=1:l? replicas=2:i readyReplicas=3:i? currentReplicas=4:i? updatedReplicas=5:i? currentRevision=6:s? updateRevision=7:s? collisionCount=9:i conditions=10:*StatefulSetCondition availableReplicas=11:i~22-
apps/v1beta2.StatefulSetUpdateStrategy type=1:s? rollingUpdate=2:RollingUpdateStatefulSetStrategy
auditregistration/v1alpha1.AuditSink metadata=1:meta/v1.ObjectMeta spec=2:AuditSinkSpec
auditregistration/v1alpha1.AuditSinkSpec policy=1:Policy webhook=2:Webhook
auditregistration/v1alpha1.Policy level=1:s stages=2:*s
auditregistration/v1alpha1.ServiceReference namespace=1:s name=2:s path=3:s port=4:i
auditregistration/v1alpha1.Webhook throttle=1:WebhookThrottleConfig clientConfig=2:WebhookClientConfig
auditregistration/v1alpha1.WebhookClientConfig url=1:s service=2:ServiceReference caBundle=3:y
auditregistration/v1alpha1.WebhookThrottleConfig qps=1:l burst=2:l
authentication/v1.BoundObjectReference kind=1:s? apiVersion=2:s? name=3:s? uid=4:s?
authentication/v1.SelfSubjectReview metadata=1:meta/v1.ObjectMeta status=2:SelfSubjectReviewStatus
authentication/v1.SelfSubjectReviewStatus userInfo=1:UserInfo
authentication/v1.TokenRequest metadata=1:meta/v1.ObjectMeta spec=2:TokenRequestSpec status=3:TokenRequestStatus
authentication/v1.TokenRequestSpec audiences=1:*s expirationSeconds=4:l boundObjectRef=3:BoundObjectReference attestations=5:%e~37-
authentication/v1.TokenRequestStatus token=1:s expirationTimestamp=2:@time
authentication/v1.TokenReview metadata=1:meta/v1.ObjectMeta spec=2:TokenReviewSpec status=3:TokenReviewStatus
authentication/v1.TokenReviewSpec token=1:s? audiences=2:*s
authentication/v1.TokenReviewStatus authenticated=1:b? user=2:UserInfo audiences=4:*s error=3:s?
authentication/v1.UserInfo username=1:s? uid=2:s? groups=3:*s extra=4:%e
authentication/v1alpha1.SelfSubjectReview metadata=1:meta/v1.ObjectMeta status=2:SelfSubjectReviewStatus
authentication/v1alpha1.SelfSubjectReviewStatus userInfo=1:authentication/v1.UserInfo
authentication/v1beta1.SelfSubjectReview metadata=1:meta/v1.ObjectMeta status=2:SelfSubjectReviewStatus
authentication/v1beta1.SelfSubjectReviewStatus userInfo=1:authentication/v1.UserInfo
authentication/v1beta1.TokenReview metadata=1:meta/v1.ObjectMeta spec=2:TokenReviewSpec status=3:TokenReviewStatus
authentication/v1beta1.TokenReviewSpec token=1:s? audiences=2:*s
authentication/v1beta1.TokenReviewStatus authenticated=1:b? user=2:UserInfo audiences=4:*s error=3:s?
authentication/v1beta1.UserInfo username=1:s? uid=2:s? groups=3:*s extra=4:%e
authorization/v1.AuthorizationOptions handledDecisionTypes=1:*s
authorization/v1.Condition id=1:s condition=2:s? type=3:s? description=4:s?
authorization/v1.ConditionsAwareDecision type=1:s deny=2:UnconditionalDecision noOpinion=3:UnconditionalDecision allow=4:UnconditionalDecision conditionsMap=5:ConditionsMap union=6:*NamedConditionsAwareDecision
authorization/v1.ConditionsMap denyConditions=1:*Condition noOpinionConditions=2:*Condition allowConditions=3:*Condition
authorization/v1.FieldSelectorAttributes rawSelector=1:s? requirements=2:*meta/v1.FieldSelectorRequirement
authorization/v1.LabelSelectorAttributes rawSelector=1:s? requirements=2:*meta/v1.LabelSelectorRequirement
authorization/v1.LocalSubjectAccessReview metadata=1:meta/v1.ObjectMeta spec=2:SubjectAccessReviewSpec status=3:SubjectAccessReviewStatus
authorization/v1.NamedConditionsAwareDecision authorizerName=1:s decision=2:ConditionsAwareDecision
authorization/v1.NonResourceAttributes path=1:s? verb=2:s?
authorization/v1.NonResourceRule verbs=1:*s nonResourceURLs=2:*s
authorization/v1.ResourceAttributes namespace=1:s? verb=2:s? group=3:s? version=4:s? resource=5:s? subresource=6:s? name=7:s? fieldSelector=8:FieldSelectorAttributes~31- labelSelector=9:LabelSelectorAttributes~31-
authorization/v1.ResourceRule verbs=1:*s apiGroups=2:*s resources=3:*s resourceNames=4:*s
authorization/v1.SelfSubjectAccessReview metadata=1:meta/v1.ObjectMeta spec=2:SelfSubjectAccessReviewSpec status=3:SubjectAccessReviewStatus
authorization/v1.SelfSubjectAccessReviewSpec resourceAttributes=1:ResourceAttributes nonResourceAttributes=2:NonResourceAttributes authorizationOptions=3:AuthorizationOptions~38-
authorization/v1.SelfSubjectRulesReview metadata=1:meta/v1.ObjectMeta spec=2:SelfSubjectRulesReviewSpec status=3:SubjectRulesReviewStatus
authorization/v1.SelfSubjectRulesReviewSpec namespace=1:s?
authorization/v1.SubjectAccessReview metadata=1:meta/v1.ObjectMeta spec=2:SubjectAccessReviewSpec status=3:SubjectAccessReviewStatus
authorization/v1.SubjectAccessReviewSpec resourceAttributes=1:ResourceAttributes nonResourceAttributes=2:NonResourceAttributes user=3:s? groups=4:*s extra=5:%e uid=6:s? authorizationOptions=7:AuthorizationOptions~38-
authorization/v1.SubjectAccessReviewStatus allowed=1:b denied=4:b? reason=2:s? evaluationError=3:s? conditionalDecision=5:ConditionsAwareDecision~38-
authorization/v1.SubjectRulesReviewStatus resourceRules=1:*ResourceRule nonResourceRules=2:*NonResourceRule incomplete=3:b evaluationError=4:s?
authorization/v1.UnconditionalDecision reason=1:s? evaluationError=2:s?
authorization/v1alpha1.AuthorizationConditionsRequest decision=1:authorization/v1.ConditionsAwareDecision admissionRequest=2:admission/v1.AdmissionRequest
authorization/v1alpha1.AuthorizationConditionsResponse uid=1:s decision=2:authorization/v1.ConditionsAwareDecision
authorization/v1alpha1.AuthorizationConditionsReview metadata=1:meta/v1.ObjectMeta request=2:AuthorizationConditionsRequest response=3:AuthorizationConditionsResponse
authorization/v1beta1.LocalSubjectAccessReview metadata=1:meta/v1.ObjectMeta spec=2:SubjectAccessReviewSpec status=3:SubjectAccessReviewStatus
authorization/v1beta1.NonResourceAttributes path=1:s? verb=2:s?
authorization/v1beta1.NonResourceRule verbs=1:*s nonResourceURLs=2:*s
authorization/v1beta1.ResourceAttributes namespace=1:s? verb=2:s? group=3:s? version=4:s? resource=5:s? subresource=6:s? name=7:s? fieldSelector=8:authorization/v1.FieldSelectorAttributes~31- labelSelector=9:authorization/v1.LabelSelectorAttributes~31-
authorization/v1beta1.ResourceRule verbs=1:*s apiGroups=2:*s resources=3:*s resourceNames=4:*s
authorization/v1beta1.SelfSubjectAccessReview metadata=1:meta/v1.ObjectMeta spec=2:SelfSubjectAccessReviewSpec status=3:SubjectAccessReviewStatus
authorization/v1beta1.SelfSubjectAccessReviewSpec resourceAttributes=1:ResourceAttributes nonResourceAttributes=2:NonResourceAttributes
authorization/v1beta1.SelfSubjectRulesReview metadata=1:meta/v1.ObjectMeta spec=2:SelfSubjectRulesReviewSpec status=3:SubjectRulesReviewStatus
authorization/v1beta1.SelfSubjectRulesReviewSpec namespace=1:s?
authorization/v1beta1.SubjectAccessReview metadata=1:meta/v1.ObjectMeta spec=2:SubjectAccessReviewSpec status=3:SubjectAccessReviewStatus
authorization/v1beta1.SubjectAccessReviewSpec resourceAttributes=1:ResourceAttributes nonResourceAttributes=2:NonResourceAttributes user=3:s? group=4:*s extra=5:%e uid=6:s?
authorization/v1beta1.SubjectAccessReviewStatus allowed=1:b denied=4:b? reason=2:s? evaluationError=3:s?
authorization/v1beta1.SubjectRulesReviewStatus resourceRules=1:*ResourceRule nonResourceRules=2:*NonResourceRule incomplete=3:b evaluationError=4:s?
autoscaling/v1.CrossVersionObjectReference kind=1:s name=2:s apiVersion=3:s?
autoscaling/v1.HorizontalPodAutoscaler metadata=1:meta/v1.ObjectMeta spec=2:HorizontalPodAutoscalerSpec status=3:HorizontalPodAutoscalerStatus
autoscaling/v1.HorizontalPodAutoscalerSpec scaleTargetRef=1:CrossVersionObjectReference minReplicas=2:i maxReplicas=3:i targetCPUUtilizationPercentage=4:i
autoscaling/v1.HorizontalPodAutoscalerStatus observedGeneration=1:l lastScaleTime=2:@time currentReplicas=3:i desiredReplicas=4:i currentCPUUtilizationPercentage=5:i
autoscaling/v1.Scale metadata=1:meta/v1.ObjectMeta spec=2:ScaleSpec status=3:ScaleStatus
autoscaling/v1.ScaleSpec replicas=1:i?
autoscaling/v1.ScaleStatus replicas=1:i selector=2:s?
autoscaling/v2.ContainerResourceMetricSource name=1:s target=2:MetricTarget container=3:s
autoscaling/v2.ContainerResourceMetricStatus name=1:s current=2:MetricValueStatus container=3:s
autoscaling/v2.CrossVersionObjectReference kind=1:s name=2:s apiVersion=3:s?
autoscaling/v2.ExternalMetricSource metric=1:MetricIdentifier target=2:MetricTarget
autoscaling/v2.ExternalMetricStatus metric=1:MetricIdentifier current=2:MetricValueStatus
autoscaling/v2.HPAScalingPolicy type=1:s value=2:i periodSeconds=3:i
autoscaling/v2.HPAScalingRules stabilizationWindowSeconds=3:i selectPolicy=1:s policies=2:*HPAScalingPolicy tolerance=4:@quantity~33-
autoscaling/v2.HorizontalPodAutoscaler metadata=1:meta/v1.ObjectMeta spec=2:HorizontalPodAutoscalerSpec status=3:HorizontalPodAutoscalerStatus
autoscaling/v2.HorizontalPodAutoscalerBehavior scaleUp=1:HPAScalingRules scaleDown=2:HPAScalingRules
autoscaling/v2.HorizontalPodAutoscalerCondition type=1:s status=2:s lastTransitionTime=3:@time reason=4:s? message=5:s? observedGeneration=6:l~37-
autoscaling/v2.HorizontalPodAutoscalerSpec scaleTargetRef=1:CrossVersionObjectReference minReplicas=2:i maxReplicas=3:i metrics=4:*MetricSpec behavior=5:HorizontalPodAutoscalerBehavior
autoscaling/v2.HorizontalPodAutoscalerStatus observedGeneration=1:l lastScaleTime=2:@time currentReplicas=3:i? desiredReplicas=4:i currentMetrics=5:*MetricStatus conditions=6:*HorizontalPodAutoscalerCondition
autoscaling/v2.MetricIdentifier name=1:s selector=2:meta/v1.LabelSelector
autoscaling/v2.MetricSpec type=1:s object=2:ObjectMetricSource pods=3:PodsMetricSource resource=4:ResourceMetricSource containerResource=7:ContainerResourceMetricSource external=5:ExternalMetricSource
autoscaling/v2.MetricStatus type=1:s object=2:ObjectMetricStatus pods=3:PodsMetricStatus resource=4:ResourceMetricStatus containerResource=7:ContainerResourceMetricStatus external=5:ExternalMetricStatus
autoscaling/v2.MetricTarget type=1:s value=2:@quantity averageValue=3:@quantity averageUtilization=4:i
autoscaling/v2.MetricValueStatus value=1:@quantity averageValue=2:@quantity averageUtilization=3:i
autoscaling/v2.ObjectMetricSource describedObject=1:CrossVersionObjectReference target=2:MetricTarget metric=3:MetricIdentifier
autoscaling/v2.ObjectMetricStatus metric=1:MetricIdentifier current=2:MetricValueStatus describedObject=3:CrossVersionObjectReference
autoscaling/v2.PodsMetricSource metric=1:MetricIdentifier target=2:MetricTarget
autoscaling/v2.PodsMetricStatus metric=1:MetricIdentifier current=2:MetricValueStatus
autoscaling/v2.ResourceMetricSource name=1:s target=2:MetricTarget
autoscaling/v2.ResourceMetricStatus name=1:s current=2:MetricValueStatus
autoscaling/v2beta1.ContainerResourceMetricSource name=1:s targetAverageUtilization=2:i targetAverageValue=3:@quantity container=4:s
autoscaling/v2beta1.ContainerResourceMetricStatus name=1:s currentAverageUtilization=2:i currentAverageValue=3:@quantity container=4:s
autoscaling/v2beta1.CrossVersionObjectReference kind=1:s name=2:s apiVersion=3:s?
autoscaling/v2beta1.ExternalMetricSource metricName=1:s metricSelector=2:meta/v1.LabelSelector targetValue=3:@quantity targetAverageValue=4:@quantity
autoscaling/v2beta1.ExternalMetricStatus metricName=1:s metricSelector=2:meta/v1.LabelSelector currentValue=3:@quantity currentAverageValue=4:@quantity
autoscaling/v2beta1.HorizontalPodAutoscaler metadata=1:meta/v1.ObjectMeta spec=2:HorizontalPodAutoscalerSpec status=3:HorizontalPodAutoscalerStatus
autoscaling/v2beta1.HorizontalPodAutoscalerCondition type=1:s status=2:s lastTransitionTime=3:@time reason=4:s? message=5:s?
autoscaling/v2beta1.HorizontalPodAutoscalerSpec scaleTargetRef=1:CrossVersionObjectReference minReplicas=2:i maxReplicas=3:i metrics=4:*MetricSpec
autoscaling/v2beta1.HorizontalPodAutoscalerStatus observedGeneration=1:l lastScaleTime=2:@time currentReplicas=3:i desiredReplicas=4:i currentMetrics=5:*MetricStatus conditions=6:*HorizontalPodAutoscalerCondition
autoscaling/v2beta1.MetricSpec type=1:s object=2:ObjectMetricSource pods=3:PodsMetricSource resource=4:ResourceMetricSource containerResource=7:ContainerResourceMetricSource~20- external=5:ExternalMetricSource
autoscaling/v2beta1.MetricStatus type=1:s object=2:ObjectMetricStatus pods=3:PodsMetricStatus resource=4:ResourceMetricStatus containerResource=7:ContainerResourceMetricStatus~20- external=5:ExternalMetricStatus
autoscaling/v2beta1.ObjectMetricSource target=1:CrossVersionObjectReference metricName=2:s targetValue=3:@quantity selector=4:meta/v1.LabelSelector averageValue=5:@quantity
autoscaling/v2beta1.ObjectMetricStatus target=1:CrossVersionObjectReference metricName=2:s currentValue=3:@quantity selector=4:meta/v1.LabelSelector averageValue=5:@quantity
autoscaling/v2beta1.PodsMetricSource metricName=1:s targetAverageValue=2:@quantity selector=3:meta/v1.LabelSelector
autoscaling/v2beta1.PodsMetricStatus metricName=1:s currentAverageValue=2:@quantity selector=3:meta/v1.LabelSelector
autoscaling/v2beta1.ResourceMetricSource name=1:s targetAverageUtilization=2:i targetAverageValue=3:@quantity
autoscaling/v2beta1.ResourceMetricStatus name=1:s currentAverageUtilization=2:i currentAverageValue=3:@quantity
autoscaling/v2beta2.ContainerResourceMetricSource name=1:s target=2:MetricTarget container=3:s
autoscaling/v2beta2.ContainerResourceMetricStatus name=1:s current=2:MetricValueStatus container=3:s
autoscaling/v2beta2.CrossVersionObjectReference kind=1:s name=2:s apiVersion=3:s?
autoscaling/v2beta2.ExternalMetricSource metric=1:MetricIdentifier target=2:MetricTarget
autoscaling/v2beta2.ExternalMetricStatus metric=1:MetricIdentifier current=2:MetricValueStatus
autoscaling/v2beta2.HPAScalingPolicy type=1:s value=2:i periodSeconds=3:i
autoscaling/v2beta2.HPAScalingRules stabilizationWindowSeconds=3:i selectPolicy=1:s policies=2:*HPAScalingPolicy
autoscaling/v2beta2.HorizontalPodAutoscaler metadata=1:meta/v1.ObjectMeta spec=2:HorizontalPodAutoscalerSpec status=3:HorizontalPodAutoscalerStatus
autoscaling/v2beta2.HorizontalPodAutoscalerBehavior scaleUp=1:HPAScalingRules scaleDown=2:HPAScalingRules
autoscaling/v2beta2.HorizontalPodAutoscalerCondition type=1:s status=2:s lastTransitionTime=3:@time reason=4:s? message=5:s?
autoscaling/v2beta2.HorizontalPodAutoscalerSpec scaleTargetRef=1:CrossVersionObjectReference minReplicas=2:i maxReplicas=3:i metrics=4:*MetricSpec behavior=5:HorizontalPodAutoscalerBehavior~18-
autoscaling/v2beta2.HorizontalPodAutoscalerStatus observedGeneration=1:l lastScaleTime=2:@time currentReplicas=3:i desiredReplicas=4:i currentMetrics=5:*MetricStatus conditions=6:*HorizontalPodAutoscalerCondition
autoscaling/v2beta2.MetricIdentifier name=1:s selector=2:meta/v1.LabelSelector
autoscaling/v2beta2.MetricSpec type=1:s object=2:ObjectMetricSource pods=3:PodsMetricSource resource=4:ResourceMetricSource containerResource=7:ContainerResourceMetricSource~20- external=5:ExternalMetricSource
autoscaling/v2beta2.MetricStatus type=1:s object=2:ObjectMetricStatus pods=3:PodsMetricStatus resource=4:ResourceMetricStatus containerResource=7:ContainerResourceMetricStatus~20- external=5:ExternalMetricStatus
autoscaling/v2beta2.MetricTarget type=1:s value=2:@quantity averageValue=3:@quantity averageUtilization=4:i
autoscaling/v2beta2.MetricValueStatus value=1:@quantity averageValue=2:@quantity averageUtilization=3:i
autoscaling/v2beta2.ObjectMetricSource describedObject=1:CrossVersionObjectReference target=2:MetricTarget metric=3:MetricIdentifier
autoscaling/v2beta2.ObjectMetricStatus metric=1:MetricIdentifier current=2:MetricValueStatus describedObject=3:CrossVersionObjectReference
autoscaling/v2beta2.PodsMetricSource metric=1:MetricIdentifier target=2:MetricTarget
autoscaling/v2beta2.PodsMetricStatus metric=1:MetricIdentifier current=2:MetricValueStatus
autoscaling/v2beta2.ResourceMetricSource name=1:s target=2:MetricTarget
autoscaling/v2beta2.ResourceMetricStatus name=1:s current=2:MetricValueStatus
batch/v1.CronJob metadata=1:meta/v1.ObjectMeta spec=2:CronJobSpec status=3:CronJobStatus
batch/v1.CronJobSpec schedule=1:s timeZone=8:s~24- startingDeadlineSeconds=2:l concurrencyPolicy=3:s? suspend=4:b jobTemplate=5:JobTemplateSpec successfulJobsHistoryLimit=6:i failedJobsHistoryLimit=7:i
batch/v1.CronJobStatus active=1:*core/v1.ObjectReference lastScheduleTime=4:@time lastSuccessfulTime=5:@time
batch/v1.Job metadata=1:meta/v1.ObjectMeta spec=2:JobSpec status=3:JobStatus
batch/v1.JobCondition type=1:s status=2:s lastProbeTime=3:@time lastTransitionTime=4:@time reason=5:s? message=6:s?
batch/v1.JobSchedulingConfiguration schedulingPolicy=1:scheduling/v1.WorkloadPodGroupSchedulingPolicy schedulingConstraints=2:scheduling/v1.WorkloadPodGroupSchedulingConstraints disruptionMode=3:scheduling/v1.WorkloadPodGroupDisruptionMode resourceClaims=4:*scheduling/v1.WorkloadPodGroupResourceClaim
batch/v1.JobSpec parallelism=1:i completions=2:i activeDeadlineSeconds=3:l podFailurePolicy=11:PodFailurePolicy~25- successPolicy=16:SuccessPolicy~30- backoffLimit=7:i backoffLimitPerIndex=12:i~28- maxFailedIndexes=13:i~28- selector=4:meta/v1.LabelSelector manualSelector=5:b template=6:core/v1.PodTemplateSpec ttlSecondsAfterFinished=8:i completionMode=9:s~21- suspend=10:b~21- podReplacementPolicy=14:s~28- managedBy=15:s~30- scheduling=17:JobSchedulingConfiguration~37-
batch/v1.JobStatus conditions=1:*JobCondition startTime=2:@time completionTime=3:@time active=4:i? succeeded=5:i? failed=6:i? terminating=11:i~28- completedIndexes=7:s?~21- failedIndexes=10:s~28- uncountedTerminatedPods=8:UncountedTerminatedPods~22- ready=9:i~23-
batch/v1.JobTemplateSpec metadata=1:meta/v1.ObjectMeta spec=2:JobSpec
batch/v1.PodFailurePolicy rules=1:*PodFailurePolicyRule
batch/v1.PodFailurePolicyOnExitCodesRequirement containerName=1:s operator=2:s values=3:*i
batch/v1.PodFailurePolicyOnPodConditionsPattern type=1:s status=2:s
batch/v1.PodFailurePolicyRule action=1:s onExitCodes=2:PodFailurePolicyOnExitCodesRequirement onPodConditions=3:*PodFailurePolicyOnPodConditionsPattern name=4:s~38-
batch/v1.SuccessPolicy rules=1:*SuccessPolicyRule
batch/v1.SuccessPolicyRule succeededIndexes=1:s succeededCount=2:i
batch/v1.UncountedTerminatedPods succeeded=1:*s failed=2:*s
batch/v1beta1.CronJob metadata=1:meta/v1.ObjectMeta spec=2:CronJobSpec status=3:CronJobStatus
batch/v1beta1.CronJobSpec schedule=1:s timeZone=8:s~24- startingDeadlineSeconds=2:l concurrencyPolicy=3:s? suspend=4:b jobTemplate=5:JobTemplateSpec successfulJobsHistoryLimit=6:i failedJobsHistoryLimit=7:i
batch/v1beta1.CronJobStatus active=1:*core/v1.ObjectReference lastScheduleTime=4:@time lastSuccessfulTime=5:@time~21-
batch/v1beta1.JobTemplate metadata=1:meta/v1.ObjectMeta template=2:JobTemplateSpec
batch/v1beta1.JobTemplateSpec metadata=1:meta/v1.ObjectMeta spec=2:batch/v1.JobSpec
batch/v2alpha1.CronJob metadata=1:meta/v1.ObjectMeta spec=2:CronJobSpec status=3:CronJobStatus
batch/v2alpha1.CronJobSpec schedule=1:s startingDeadlineSeconds=2:l concurrencyPolicy=3:s? suspend=4:b jobTemplate=5:JobTemplateSpec successfulJobsHistoryLimit=6:i failedJobsHistoryLimit=7:i
batch/v2alpha1.CronJobStatus active=1:*core/v1.ObjectReference lastScheduleTime=4:@time
batch/v2alpha1.JobTemplate metadata=1:meta/v1.ObjectMeta template=2:JobTemplateSpec
batch/v2alpha1.JobTemplateSpec metadata=1:meta/v1.ObjectMeta spec=2:batch/v1.JobSpec
certificates/v1.CertificateSigningRequest metadata=1:meta/v1.ObjectMeta spec=2:CertificateSigningRequestSpec status=3:CertificateSigningRequestStatus
certificates/v1.CertificateSigningRequestCondition type=1:s status=6:s reason=2:s? message=3:s? lastUpdateTime=4:@time lastTransitionTime=5:@time
certificates/v1.CertificateSigningRequestSpec request=1:y signerName=7:s expirationSeconds=8:i~22- usages=5:*s username=2:s? uid=3:s? groups=4:*s extra=6:%e
certificates/v1.CertificateSigningRequestStatus conditions=1:*CertificateSigningRequestCondition certificate=2:y
certificates/v1.ClusterTrustBundle metadata=1:meta/v1.ObjectMeta spec=2:ClusterTrustBundleSpec
certificates/v1.ClusterTrustBundleSpec signerName=1:s? trustBundle=2:s
certificates/v1.PodCertificateRequest metadata=1:meta/v1.ObjectMeta spec=2:PodCertificateRequestSpec status=3:PodCertificateRequestStatus
certificates/v1.PodCertificateRequestSpec signerName=1:s podName=2:s podUID=3:s serviceAccountName=4:s serviceAccountUID=5:s nodeName=6:s nodeUID=7:s maxExpirationSeconds=8:i stubPKCS10Request=12:y unverifiedUserAnnotations=11:%s
certificates/v1.PodCertificateRequestStatus conditions=1:*meta/v1.Condition certificateChain=2:s? notBefore=4:@time beginRefreshAt=5:@time notAfter=6:@time
certificates/v1alpha1.ClusterTrustBundle metadata=1:meta/v1.ObjectMeta spec=2:ClusterTrustBundleSpec
certificates/v1alpha1.ClusterTrustBundleSpec signerName=1:s? trustBundle=2:s
certificates/v1alpha1.PodCertificateRequest metadata=1:meta/v1.ObjectMeta spec=2:PodCertificateRequestSpec status=3:PodCertificateRequestStatus
certificates/v1alpha1.PodCertificateRequestSpec signerName=1:s podName=2:s podUID=3:s serviceAccountName=4:s serviceAccountUID=5:s nodeName=6:s nodeUID=7:s maxExpirationSeconds=8:i pkixPublicKey=9:y proofOfPossession=10:y
certificates/v1alpha1.PodCertificateRequestStatus conditions=1:*meta/v1.Condition certificateChain=2:s? notBefore=4:@time beginRefreshAt=5:@time notAfter=6:@time
certificates/v1beta1.CertificateSigningRequest metadata=1:meta/v1.ObjectMeta spec=2:CertificateSigningRequestSpec status=3:CertificateSigningRequestStatus
certificates/v1beta1.CertificateSigningRequestCondition type=1:s status=6:s~19- reason=2:s? message=3:s? lastUpdateTime=4:@time lastTransitionTime=5:@time~19-
certificates/v1beta1.CertificateSigningRequestSpec request=1:y signerName=7:s~18- expirationSeconds=8:i~22- usages=5:*s username=2:s? uid=3:s? groups=4:*s extra=6:%e
certificates/v1beta1.CertificateSigningRequestStatus conditions=1:*CertificateSigningRequestCondition certificate=2:y
certificates/v1beta1.ClusterTrustBundle metadata=1:meta/v1.ObjectMeta spec=2:ClusterTrustBundleSpec
certificates/v1beta1.ClusterTrustBundleSpec signerName=1:s? trustBundle=2:s
certificates/v1beta1.PodCertificateRequest metadata=1:meta/v1.ObjectMeta spec=2:PodCertificateRequestSpec status=3:PodCertificateRequestStatus
certificates/v1beta1.PodCertificateRequestSpec signerName=1:s podName=2:s podUID=3:s serviceAccountName=4:s serviceAccountUID=5:s nodeName=6:s nodeUID=7:s maxExpirationSeconds=8:i pkixPublicKey=9:y proofOfPossession=10:y stubPKCS10Request=12:y~36- unverifiedUserAnnotations=11:%s
certificates/v1beta1.PodCertificateRequestStatus conditions=1:*meta/v1.Condition certificateChain=2:s? notBefore=4:@time beginRefreshAt=5:@time notAfter=6:@time
coordination/v1.Lease metadata=1:meta/v1.ObjectMeta spec=2:LeaseSpec
coordination/v1.LeaseSpec holderIdentity=1:s leaseDurationSeconds=2:i acquireTime=3:@microTime renewTime=4:@microTime leaseTransitions=5:i strategy=6:s~31- preferredHolder=7:s~31-
coordination/v1alpha1.LeaseCandidate metadata=1:meta/v1.ObjectMeta spec=2:LeaseCandidateSpec
coordination/v1alpha1.LeaseCandidateSpec leaseName=1:s pingTime=2:@microTime renewTime=3:@microTime binaryVersion=4:s? emulationVersion=5:s? preferredStrategies=6:*s
coordination/v1alpha2.LeaseCandidate metadata=1:meta/v1.ObjectMeta spec=2:LeaseCandidateSpec
coordination/v1alpha2.LeaseCandidateSpec leaseName=1:s pingTime=2:@microTime renewTime=3:@microTime binaryVersion=4:s emulationVersion=5:s? strategy=6:s?
coordination/v1beta1.Lease metadata=1:meta/v1.ObjectMeta spec=2:LeaseSpec
coordination/v1beta1.LeaseCandidate metadata=1:meta/v1.ObjectMeta spec=2:LeaseCandidateSpec
coordination/v1beta1.LeaseCandidateSpec leaseName=1:s pingTime=2:@microTime renewTime=3:@microTime binaryVersion=4:s emulationVersion=5:s? strategy=6:s?
coordination/v1beta1.LeaseSpec holderIdentity=1:s leaseDurationSeconds=2:i acquireTime=3:@microTime renewTime=4:@microTime leaseTransitions=5:i strategy=6:s~31- preferredHolder=7:s~31-
core/v1.AWSElasticBlockStoreVolumeSource volumeID=1:s fsType=2:s? partition=3:i? readOnly=4:b?
core/v1.Affinity nodeAffinity=1:NodeAffinity podAffinity=2:PodAffinity podAntiAffinity=3:PodAntiAffinity
core/v1.AppArmorProfile type=1:s localhostProfile=2:s
core/v1.AttachedVolume name=1:s devicePath=2:s
core/v1.AzureDiskVolumeSource diskName=1:s diskURI=2:s cachingMode=3:s fsType=4:s readOnly=5:b kind=6:s
core/v1.AzureFilePersistentVolumeSource secretName=1:s shareName=2:s readOnly=3:b? secretNamespace=4:s
core/v1.AzureFileVolumeSource secretName=1:s shareName=2:s readOnly=3:b?
core/v1.Binding metadata=1:meta/v1.ObjectMeta target=2:ObjectReference
core/v1.CSIPersistentVolumeSource driver=1:s volumeHandle=2:s readOnly=3:b? fsType=4:s? volumeAttributes=5:%s controllerPublishSecretRef=6:SecretReference nodeStageSecretRef=7:SecretReference nodePublishSecretRef=8:SecretReference controllerExpandSecretRef=9:SecretReference nodeExpandSecretRef=10:SecretReference~25-
core/v1.CSIVolumeSource driver=1:s readOnly=2:b fsType=3:s volumeAttributes=4:%s nodePublishSecretRef=5:LocalObjectReference
core/v1.Capabilities add=1:*s drop=2:*s
core/v1.CephFSPersistentVolumeSource monitors=1:*s path=2:s? user=3:s? secretFile=4:s? secretRef=5:SecretReference readOnly=6:b?
core/v1.CephFSVolumeSource monitors=1:*s path=2:s? user=3:s? secretFile=4:s? secretRef=5:LocalObjectReference readOnly=6:b?
core/v1.CgroupOptions mountMode=1:s
core/v1.CinderPersistentVolumeSource volumeID=1:s fsType=2:s? readOnly=3:b? secretRef=4:SecretReference
core/v1.CinderVolumeSource volumeID=1:s fsType=2:s? readOnly=3:b? secretRef=4:LocalObjectReference
core/v1.ClaimSource resourceClaimName=1:s resourceClaimTemplateName=2:s
core/v1.ClientIPConfig timeoutSeconds=1:i
core/v1.ClusterTrustBundleProjection name=1:s signerName=2:s labelSelector=3:meta/v1.LabelSelector optional=5:b path=4:s user=6:l~37-
core/v1.ComponentCondition type=1:s status=2:s message=3:s? error=4:s?
core/v1.ComponentStatus metadata=1:meta/v1.ObjectMeta conditions=2:*ComponentCondition
core/v1.ConfigMap metadata=1:meta/v1.ObjectMeta immutable=4:b~18- data=2:%s binaryData=3:%y
core/v1.ConfigMapEnvSource =1:<LocalObjectReference optional=2:b
core/v1.ConfigMapKeySelector =1:<LocalObjectReference key=2:s optional=3:b
core/v1.ConfigMapNodeConfigSource namespace=1:s name=2:s uid=3:s? resourceVersion=4:s? kubeletConfigKey=5:s
core/v1.ConfigMapProjection =1:<LocalObjectReference items=2:*KeyToPath optional=4:b
core/v1.ConfigMapVolumeSource =1:<LocalObjectReference items=2:*KeyToPath defaultMode=3:i optional=4:b defaultUser=5:l~37-
core/v1.Container name=1:s image=2:s? command=3:*s args=4:*s workingDir=5:s? ports=6:*ContainerPort envFrom=19:*EnvFromSource env=7:*EnvVar resources=8:ResourceRequirements resizePolicy=23:*ContainerResizePolicy~27- restartPolicy=24:s~28- restartPolicyRules=25:*ContainerRestartRule~34- volumeMounts=9:*VolumeMount volumeDevices=21:*VolumeDevice livenessProbe=10:Probe readinessProbe=11:Probe startupProbe=22:Probe lifecycle=12:Lifecycle terminationMessagePath=13:s? terminationMessagePolicy=20:s? imagePullPolicy=14:s? securityContext=15:SecurityContext hostCgroupNamespace=26:b~38- stdin=16:b? stdinOnce=17:b? tty=18:b?
core/v1.ContainerExtendedResourceRequest containerName=1:s resourceName=2:s requestName=3:s
core/v1.ContainerImage names=1:*s sizeBytes=2:l?
core/v1.ContainerPort name=1:s? hostPort=2:i? containerPort=3:i protocol=4:s? hostIP=5:s?
core/v1.ContainerResizePolicy resourceName=1:s restartPolicy=2:s
core/v1.ContainerRestartRule action=1:s? exitCodes=2:ContainerRestartRuleOnExitCodes
core/v1.ContainerRestartRuleOnExitCodes operator=1:s? values=2:*i
core/v1.ContainerState waiting=1:ContainerStateWaiting running=2:ContainerStateRunning terminated=3:ContainerStateTerminated
core/v1.ContainerStateRunning startedAt=1:@time
core/v1.ContainerStateTerminated exitCode=1:i signal=2:i? reason=3:s? message=4:s? startedAt=5:@time finishedAt=6:@time containerID=7:s?
core/v1.ContainerStateWaiting reason=1:s? message=2:s?
core/v1.ContainerStatus name=1:s state=2:ContainerState lastState=3:ContainerState ready=4:b restartCount=5:i image=6:s imageID=7:s containerID=8:s? started=9:b allocatedResources=10:%@quantity~27- resources=11:ResourceRequirements~27- volumeMounts=12:*VolumeMountStatus~30- user=13:ContainerUser~31- allocatedResourcesStatus=14:*ResourceStatus~31- stopSignal=15:s~33-
core/v1.ContainerUser linux=1:LinuxContainerUser
core/v1.DaemonEndpoint Port=1:i
core/v1.DownwardAPIProjection items=1:*DownwardAPIVolumeFile
core/v1.DownwardAPIVolumeFile path=1:s fieldRef=2:ObjectFieldSelector resourceFieldRef=3:ResourceFieldSelector mode=4:i user=5:l~37-
core/v1.DownwardAPIVolumeSource items=1:*DownwardAPIVolumeFile defaultMode=2:i defaultUser=3:l~37-
core/v1.EmptyDirVolumeSource medium=1:s? sizeLimit=2:@quantity mode=3:i~37-
core/v1.EndpointAddress ip=1:s hostname=3:s? nodeName=4:s targetRef=2:ObjectReference
core/v1.EndpointPort name=1:s? port=2:i protocol=3:s? appProtocol=4:s~18-
core/v1.EndpointSubset addresses=1:*EndpointAddress notReadyAddresses=2:*EndpointAddress ports=3:*EndpointPort
core/v1.Endpoints metadata=1:meta/v1.ObjectMeta subsets=2:*EndpointSubset
core/v1.EnvFromSource prefix=1:s? configMapRef=2:ConfigMapEnvSource secretRef=3:SecretEnvSource
core/v1.EnvVar name=1:s value=2:s? valueFrom=3:EnvVarSource
core/v1.EnvVarSource fieldRef=1:ObjectFieldSelector resourceFieldRef=2:ResourceFieldSelector configMapKeyRef=3:ConfigMapKeySelector secretKeyRef=4:SecretKeySelector fileKeyRef=5:FileKeySelector~34-
core/v1.EphemeralContainer =1:<EphemeralContainerCommon targetContainerName=2:s?
core/v1.EphemeralContainerCommon name=1:s image=2:s? command=3:*s args=4:*s workingDir=5:s? ports=6:*ContainerPort envFrom=19:*EnvFromSource env=7:*EnvVar resources=8:ResourceRequirements resizePolicy=23:*ContainerResizePolicy~27- restartPolicy=24:s~28- restartPolicyRules=25:*ContainerRestartRule~34- volumeMounts=9:*VolumeMount volumeDevices=21:*VolumeDevice livenessProbe=10:Probe readinessProbe=11:Probe startupProbe=22:Probe lifecycle=12:Lifecycle terminationMessagePath=13:s? terminationMessagePolicy=20:s? imagePullPolicy=14:s? securityContext=15:SecurityContext hostCgroupNamespace=26:b~38- stdin=16:b? stdinOnce=17:b? tty=18:b?
core/v1.EphemeralContainers metadata=1:meta/v1.ObjectMeta ephemeralContainers=2:*EphemeralContainer
core/v1.EphemeralVolumeSource volumeClaimTemplate=1:PersistentVolumeClaimTemplate readOnly=2:b?~-20
core/v1.Event metadata=1:meta/v1.ObjectMeta involvedObject=2:ObjectReference reason=3:s? message=4:s? source=5:EventSource firstTimestamp=6:@time lastTimestamp=7:@time count=8:i? type=9:s? eventTime=10:@microTime series=11:EventSeries action=12:s? related=13:ObjectReference reportingComponent=14:s reportingInstance=15:s
core/v1.EventSeries count=1:i? lastObservedTime=2:@microTime state=3:s?~-18
core/v1.EventSource component=1:s? host=2:s?
core/v1.EvictionResponder name=1:s priority=2:i
core/v1.ExecAction command=1:*s
core/v1.ExtraNodeAllocatableResource containerName=1:s requests=2:%@quantity limits=3:%@quantity
core/v1.FCVolumeSource targetWWNs=1:*s lun=2:i fsType=3:s? readOnly=4:b? wwids=5:*s
core/v1.FileKeySelector volumeName=1:s path=2:s key=3:s optional=4:b
core/v1.FlexPersistentVolumeSource driver=1:s fsType=2:s? secretRef=3:SecretReference readOnly=4:b? options=5:%s
core/v1.FlexVolumeSource driver=1:s fsType=2:s? secretRef=3:LocalObjectReference readOnly=4:b? options=5:%s
core/v1.FlockerVolumeSource datasetName=1:s? datasetUUID=2:s?
core/v1.GCEPersistentDiskVolumeSource pdName=1:s fsType=2:s? partition=3:i? readOnly=4:b?
core/v1.GRPCAction port=1:i service=2:s mode=3:s~37-
core/v1.GitRepoVolumeSource repository=1:s revision=2:s? directory=3:s?
core/v1.GlusterfsPersistentVolumeSource endpoints=1:s path=2:s readOnly=3:b? endpointsNamespace=4:s
core/v1.GlusterfsVolumeSource endpoints=1:s path=2:s readOnly=3:b?
core/v1.HTTPGetAction path=1:s? port=2:@intOrString host=3:s? scheme=4:s? httpHeaders=5:*HTTPHeader protocol=6:s~37-
core/v1.HTTPHeader name=1:s value=2:s
core/v1.HostAlias ip=1:s hostnames=2:*s
core/v1.HostIP ip=1:s
core/v1.HostPathVolumeSource path=1:s type=2:s
core/v1.ISCSIPersistentVolumeSource targetPortal=1:s iqn=2:s lun=3:i iscsiInterface=4:s? fsType=5:s? readOnly=6:b? portals=7:*s chapAuthDiscovery=8:b? chapAuthSession=11:b? secretRef=10:SecretReference initiatorName=12:s
core/v1.ISCSIVolumeSource targetPortal=1:s iqn=2:s lun=3:i iscsiInterface=4:s? fsType=5:s? readOnly=6:b? portals=7:*s chapAuthDiscovery=8:b? chapAuthSession=11:b? secretRef=10:LocalObjectReference initiatorName=12:s
core/v1.ImageVolumeSource reference=1:s? pullPolicy=2:s?
core/v1.ImageVolumeStatus imageRef=1:s?
core/v1.KeyToPath key=1:s path=2:s mode=3:i user=4:l~37-
core/v1.Lifecycle postStart=1:LifecycleHandler preStop=2:LifecycleHandler stopSignal=3:s~33-
core/v1.LifecycleHandler exec=1:ExecAction httpGet=2:HTTPGetAction tcpSocket=3:TCPSocketAction sleep=4:SleepAction~29-
core/v1.LimitRange metadata=1:meta/v1.ObjectMeta spec=2:LimitRangeSpec
core/v1.LimitRangeItem type=1:s max=2:%@quantity min=3:%@quantity default=4:%@quantity defaultRequest=5:%@quantity maxLimitRequestRatio=6:%@quantity
core/v1.LimitRangeSpec limits=1:*LimitRangeItem
core/v1.LinuxContainerUser uid=1:l gid=2:l supplementalGroups=3:*l
core/v1.LoadBalancerIngress ip=1:s? hostname=2:s? ipMode=3:s~29- ports=4:*PortStatus~20-
core/v1.LoadBalancerStatus ingress=1:*LoadBalancerIngress
core/v1.LocalObjectReference name=1:s?
core/v1.LocalVolumeSource path=1:s fsType=2:s
core/v1.ModifyVolumeStatus targetVolumeAttributesClassName=1:s? status=2:s
core/v1.NFSVolumeSource server=1:s path=2:s readOnly=3:b?
core/v1.Namespace metadata=1:meta/v1.ObjectMeta spec=2:NamespaceSpec status=3:NamespaceStatus
core/v1.NamespaceCondition type=1:s status=2:s lastTransitionTime=4:@time reason=5:s? message=6:s?
core/v1.NamespaceSpec finalizers=1:*s
core/v1.NamespaceStatus phase=1:s? conditions=2:*NamespaceCondition
core/v1.Node metadata=1:meta/v1.ObjectMeta spec=2:NodeSpec status=3:NodeStatus
core/v1.NodeAddress type=1:s address=2:s
core/v1.NodeAffinity requiredDuringSchedulingIgnoredDuringExecution=1:NodeSelector preferredDuringSchedulingIgnoredDuringExecution=2:*PreferredSchedulingTerm
core/v1.NodeAllocatableMappedResources name=1:s quantity=2:@quantity
core/v1.NodeAllocatableOverheadResources name=1:s perPod=2:@quantity perContainer=3:@quantity
core/v1.NodeAllocatableResourceClaimStatus resourceClaimName=1:s containers=2:*s mapping=4:*NodeAllocatableMappedResources~37- overhead=5:*NodeAllocatableOverheadResources~37- resources=3:%@quantity~-36
core/v1.NodeCondition type=1:s status=2:s lastHeartbeatTime=3:@time lastTransitionTime=4:@time reason=5:s? message=6:s?
core/v1.NodeConfigSource configMap=2:ConfigMapNodeConfigSource
core/v1.NodeConfigStatus assigned=1:NodeConfigSource active=2:NodeConfigSource lastKnownGood=3:NodeConfigSource error=4:s?
core/v1.NodeDaemonEndpoints kubeletEndpoint=1:DaemonEndpoint
core/v1.NodeFeatures supplementalGroupsPolicy=1:b
core/v1.NodePodPreemptionPolicy disableResizePreemption=1:*s
core/v1.NodeRuntimeHandler name=1:s features=2:NodeRuntimeHandlerFeatures
core/v1.NodeRuntimeHandlerFeatures recursiveReadOnlyMounts=1:b userNamespaces=2:b~31- cgroupNamespaces=3:b~38-
core/v1.NodeSelector nodeSelectorTerms=1:*NodeSelectorTerm
core/v1.NodeSelectorRequirement key=1:s operator=2:s values=3:*s
core/v1.NodeSelectorTerm matchExpressions=1:*NodeSelectorRequirement matchFields=2:*NodeSelectorRequirement
core/v1.NodeSpec podCIDR=1:s? podCIDRs=7:*s providerID=3:s? unschedulable=4:b? taints=5:*Taint configSource=6:NodeConfigSource externalID=2:s? podPreemptionPolicy=8:NodePodPreemptionPolicy~37-
core/v1.NodeStatus capacity=1:%@quantity allocatable=2:%@quantity phase=3:s? conditions=4:*NodeCondition addresses=5:*NodeAddress daemonEndpoints=6:NodeDaemonEndpoints nodeInfo=7:NodeSystemInfo images=8:*ContainerImage volumesInUse=9:*s volumesAttached=10:*AttachedVolume config=11:NodeConfigStatus runtimeHandlers=12:*NodeRuntimeHandler~30- features=13:NodeFeatures~31- declaredFeatures=14:*s~35-
core/v1.NodeSwapStatus capacity=1:l
core/v1.NodeSystemInfo machineID=1:s systemUUID=2:s bootID=3:s kernelVersion=4:s osImage=5:s containerRuntimeVersion=6:s kubeletVersion=7:s kubeProxyVersion=8:s operatingSystem=9:s architecture=10:s swap=11:NodeSwapStatus~33- runningInUserNamespace=12:b~37-
core/v1.ObjectFieldSelector apiVersion=1:s? fieldPath=2:s
core/v1.ObjectReference kind=1:s? namespace=2:s? name=3:s? uid=4:s? apiVersion=5:s? resourceVersion=6:s? fieldPath=7:s?
core/v1.PersistentVolume metadata=1:meta/v1.ObjectMeta spec=2:PersistentVolumeSpec status=3:PersistentVolumeStatus
core/v1.PersistentVolumeClaim metadata=1:meta/v1.ObjectMeta spec=2:PersistentVolumeClaimSpec status=3:PersistentVolumeClaimStatus
core/v1.PersistentVolumeClaimCondition type=1:s status=2:s lastProbeTime=3:@time lastTransitionTime=4:@time reason=5:s? message=6:s?
core/v1.PersistentVolumeClaimSpec accessModes=1:*s selector=4:meta/v1.LabelSelector resources=2:VolumeResourceRequirements volumeName=3:s? storageClassName=5:s volumeMode=6:s dataSource=7:TypedLocalObjectReference dataSourceRef=8:TypedObjectReference~22- volumeAttributesClassName=9:s~29-
core/v1.PersistentVolumeClaimStatus phase=1:s? accessModes=2:*s capacity=3:%@quantity conditions=4:*PersistentVolumeClaimCondition allocatedResources=5:%@quantity~23- allocatedResourceStatuses=7:%s~28- currentVolumeAttributesClassName=8:s~29- modifyVolumeStatus=9:ModifyVolumeStatus~29- healthStatus=10:VolumeHealthStatus~37- resizeStatus=6:s~23-27
core/v1.PersistentVolumeClaimTemplate metadata=1:meta/v1.ObjectMeta spec=2:PersistentVolumeClaimSpec
core/v1.PersistentVolumeClaimVolumeSource claimName=1:s readOnly=2:b?
core/v1.PersistentVolumeSource gcePersistentDisk=1:GCEPersistentDiskVolumeSource awsElasticBlockStore=2:AWSElasticBlockStoreVolumeSource hostPath=3:HostPathVolumeSource glusterfs=4:GlusterfsPersistentVolumeSource nfs=5:NFSVolumeSource rbd=6:RBDPersistentVolumeSource iscsi=7:ISCSIPersistentVolumeSource cinder=8:CinderPersistentVolumeSource cephfs=9:CephFSPersistentVolumeSource fc=10:FCVolumeSource flocker=11:FlockerVolumeSource flexVolume=12:FlexPersistentVolumeSource azureFile=13:AzureFilePersistentVolumeSource vsphereVolume=14:VsphereVirtualDiskVolumeSource quobyte=15:QuobyteVolumeSource azureDisk=16:AzureDiskVolumeSource photonPersistentDisk=17:PhotonPersistentDiskVolumeSource portworxVolume=18:PortworxVolumeSource scaleIO=19:ScaleIOPersistentVolumeSource local=20:LocalVolumeSource storageos=21:StorageOSPersistentVolumeSource csi=22:CSIPersistentVolumeSource
core/v1.PersistentVolumeSpec capacity=1:%@quantity =2:<PersistentVolumeSource accessModes=3:*s claimRef=4:ObjectReference persistentVolumeReclaimPolicy=5:s? storageClassName=6:s? mountOptions=7:*s volumeMode=8:s nodeAffinity=9:VolumeNodeAffinity volumeAttributesClassName=10:s~29-
core/v1.PersistentVolumeStatus phase=1:s? message=2:s? reason=3:s? lastPhaseTransitionTime=4:@time~28-
core/v1.PhotonPersistentDiskVolumeSource pdID=1:s fsType=2:s?
core/v1.Pod metadata=1:meta/v1.ObjectMeta spec=2:PodSpec status=3:PodStatus
core/v1.PodAffinity requiredDuringSchedulingIgnoredDuringExecution=1:*PodAffinityTerm preferredDuringSchedulingIgnoredDuringExecution=2:*WeightedPodAffinityTerm
core/v1.PodAffinityTerm labelSelector=1:meta/v1.LabelSelector namespaces=2:*s topologyKey=3:s namespaceSelector=4:meta/v1.LabelSelector~21- matchLabelKeys=5:*s~29- mismatchLabelKeys=6:*s~29-
core/v1.PodAntiAffinity requiredDuringSchedulingIgnoredDuringExecution=1:*PodAffinityTerm preferredDuringSchedulingIgnoredDuringExecution=2:*WeightedPodAffinityTerm
core/v1.PodCertificateProjection signerName=1:s? keyType=2:s? maxExpirationSeconds=3:i credentialBundlePath=4:s? keyPath=5:s? certificateChainPath=6:s? userAnnotations=7:%s~35- user=8:l~37-
core/v1.PodCondition type=1:s observedGeneration=7:l?~33- status=2:s lastProbeTime=3:@time lastTransitionTime=4:@time reason=5:s? message=6:s?
core/v1.PodDNSConfig nameservers=1:*s searches=2:*s options=3:*PodDNSConfigOption
core/v1.PodDNSConfigOption name=1:s? value=2:s
core/v1.PodExtendedResourceClaimStatus requestMappings=1:*ContainerExtendedResourceRequest resourceClaimName=2:s
core/v1.PodIP ip=1:s
core/v1.PodOS name=1:s
core/v1.PodReadinessGate conditionType=1:s
core/v1.PodResourceClaim name=1:s resourceClaimName=3:s~31- resourceClaimTemplateName=4:s~31- source=2:ClaimSource~-30
core/v1.PodResourceClaimStatus name=1:s resourceClaimName=2:s
core/v1.PodSchedulingGate name=1:s
core/v1.PodSchedulingGroup podGroupName=1:s
core/v1.PodSecurityContext seLinuxOptions=1:SELinuxOptions windowsOptions=8:WindowsSecurityContextOptions runAsUser=2:l runAsGroup=6:l runAsNonRoot=3:b supplementalGroups=4:*l supplementalGroupsPolicy=12:s~31- fsGroup=5:l sysctls=7:*Sysctl fsGroupChangePolicy=9:s~18- seccompProfile=10:SeccompProfile~19- appArmorProfile=11:AppArmorProfile~30- seLinuxChangePolicy=13:s~32-
core/v1.PodSpec volumes=1:*Volume initContainers=20:*Container containers=2:*Container ephemeralContainers=34:*EphemeralContainer restartPolicy=3:s? terminationGracePeriodSeconds=4:l activeDeadlineSeconds=5:l dnsPolicy=6:s? nodeSelector=7:%s serviceAccountName=8:s? serviceAccount=9:s? automountServiceAccountToken=21:b nodeName=10:s? hostNetwork=11:b? hostPID=12:b? hostIPC=13:b? shareProcessNamespace=27:b securityContext=14:PodSecurityContext imagePullSecrets=15:*LocalObjectReference hostname=16:s? subdomain=17:s? affinity=18:Affinity schedulerName=19:s? tolerations=22:*Toleration hostAliases=23:*HostAlias priorityClassName=24:s? priority=25:i dnsConfig=26:PodDNSConfig readinessGates=28:*PodReadinessGate runtimeClassName=29:s enableServiceLinks=30:b preemptionPolicy=31:s overhead=32:%@quantity topologySpreadConstraints=33:*TopologySpreadConstraint setHostnameAsFQDN=35:b~19- os=36:PodOS~23- hostUsers=37:b~25- schedulingGates=38:*PodSchedulingGate~26- resourceClaims=39:*PodResourceClaim~26- resources=40:ResourceRequirements~32- hostnameOverride=41:s~34- schedulingGroup=43:PodSchedulingGroup~36- evictionResponders=44:*EvictionResponder~37- podNetwork=45:s~38- workloadRef=42:WorkloadReference~35-35
core/v1.PodStatus observedGeneration=17:l?~33- phase=1:s? conditions=2:*PodCondition message=3:s? reason=4:s? nominatedNodeName=11:s? hostIP=5:s? hostIPs=16:*HostIP~28- podIP=6:s? podIPs=12:*PodIP startTime=7:@time initContainerStatuses=10:*ContainerStatus containerStatuses=8:*ContainerStatus qosClass=9:s? ephemeralContainerStatuses=13:*ContainerStatus resize=14:s?~27- resourceClaimStatuses=15:*PodResourceClaimStatus~28- extendedResourceClaimStatus=18:PodExtendedResourceClaimStatus~34- allocatedResources=19:%@quantity~35- resources=20:ResourceRequirements~35- extraNodeAllocatableResources=24:*ExtraNodeAllocatableResource~38- volumeStatuses=23:*PodVolumeStatus~38- nodeAllocatableResourceClaimStatuses=21:*NodeAllocatableResourceClaimStatus~36-37 volumeHealth=22:*PodVolumeHealth~37-37
core/v1.PodStatusResult metadata=1:meta/v1.ObjectMeta status=2:PodStatus
core/v1.PodTemplate metadata=1:meta/v1.ObjectMeta template=2:PodTemplateSpec
core/v1.PodTemplateSpec metadata=1:meta/v1.ObjectMeta spec=2:PodSpec
core/v1.PodVolumeHealth name=1:s healthConditions=2:*VolumeHealthCondition lastTransitionTime=3:@time
core/v1.PodVolumeStatus name=1:s healthStatus=2:VolumeHealthStatus hostPhase=3:s?
core/v1.PortStatus port=1:i protocol=2:s error=3:s
core/v1.PortworxVolumeSource volumeID=1:s fsType=2:s? readOnly=3:b?
core/v1.PreferredSchedulingTerm weight=1:i preference=2:NodeSelectorTerm
core/v1.Probe =1:<ProbeHandler initialDelaySeconds=2:i? timeoutSeconds=3:i? periodSeconds=4:i? successThreshold=5:i? failureThreshold=6:i? terminationGracePeriodSeconds=7:l~21-
core/v1.ProbeHandler exec=1:ExecAction httpGet=2:HTTPGetAction tcpSocket=3:TCPSocketAction grpc=4:GRPCAction~23-
core/v1.ProjectedVolumeSource sources=1:*VolumeProjection defaultMode=2:i defaultUser=3:l~37-
core/v1.QuobyteVolumeSource registry=1:s volume=2:s readOnly=3:b? user=4:s? group=5:s? tenant=6:s?
core/v1.RBDPersistentVolumeSource monitors=1:*s image=2:s fsType=3:s? pool=4:s? user=5:s? keyring=6:s? secretRef=7:SecretReference readOnly=8:b?
core/v1.RBDVolumeSource monitors=1:*s image=2:s fsType=3:s? pool=4:s? user=5:s? keyring=6:s? secretRef=7:LocalObjectReference readOnly=8:b?
core/v1.RangeAllocation metadata=1:meta/v1.ObjectMeta range=2:s data=3:y
core/v1.ReplicationController metadata=1:meta/v1.ObjectMeta spec=2:ReplicationControllerSpec status=3:ReplicationControllerStatus
core/v1.ReplicationControllerCondition type=1:s status=2:s lastTransitionTime=3:@time reason=4:s? message=5:s?
core/v1.ReplicationControllerSpec replicas=1:i minReadySeconds=4:i? selector=2:%s template=3:PodTemplateSpec
core/v1.ReplicationControllerStatus replicas=1:i fullyLabeledReplicas=2:i? readyReplicas=4:i? availableReplicas=5:i? observedGeneration=3:l? conditions=6:*ReplicationControllerCondition
core/v1.ResourceClaim name=1:s request=2:s?~31-
core/v1.ResourceFieldSelector containerName=1:s? resource=2:s divisor=3:@quantity
core/v1.ResourceHealth resourceID=1:s health=2:s? message=6:s~36-
core/v1.ResourceQuota metadata=1:meta/v1.ObjectMeta spec=2:ResourceQuotaSpec status=3:ResourceQuotaStatus
core/v1.ResourceQuotaSpec hard=1:%@quantity scopes=2:*s scopeSelector=3:ScopeSelector
core/v1.ResourceQuotaStatus hard=1:%@quantity used=2:%@quantity
core/v1.ResourceRequirements limits=1:%@quantity requests=2:%@quantity claims=3:*ResourceClaim~26-
core/v1.ResourceStatus name=1:s resources=2:*ResourceHealth
core/v1.SELinuxOptions user=1:s? role=2:s? type=3:s? level=4:s?
core/v1.ScaleIOPersistentVolumeSource gateway=1:s system=2:s secretRef=3:SecretReference sslEnabled=4:b? protectionDomain=5:s? storagePool=6:s? storageMode=7:s? volumeName=8:s? fsType=9:s? readOnly=10:b?
core/v1.ScaleIOVolumeSource gateway=1:s system=2:s secretRef=3:LocalObjectReference sslEnabled=4:b? protectionDomain=5:s? storagePool=6:s? storageMode=7:s? volumeName=8:s? fsType=9:s? readOnly=10:b?
core/v1.ScopeSelector matchExpressions=1:*ScopedResourceSelectorRequirement
core/v1.ScopedResourceSelectorRequirement scopeName=1:s operator=2:s values=3:*s
core/v1.SeccompProfile type=1:s localhostProfile=2:s oci=3:SecurityProfileOCI~38-
core/v1.Secret metadata=1:meta/v1.ObjectMeta immutable=5:b~18- data=2:%y stringData=4:%s type=3:s?
core/v1.SecretEnvSource =1:<LocalObjectReference optional=2:b
core/v1.SecretKeySelector =1:<LocalObjectReference key=2:s optional=3:b
core/v1.SecretProjection =1:<LocalObjectReference items=2:*KeyToPath optional=4:b
core/v1.SecretReference name=1:s? namespace=2:s?
core/v1.SecretVolumeSource secretName=1:s? items=2:*KeyToPath defaultMode=3:i optional=4:b defaultUser=5:l~37-
core/v1.SecurityContext capabilities=1:Capabilities privileged=2:b seLinuxOptions=3:SELinuxOptions windowsOptions=10:WindowsSecurityContextOptions runAsUser=4:l runAsGroup=8:l runAsNonRoot=5:b readOnlyRootFilesystem=6:b allowPrivilegeEscalation=7:b procMount=9:s seccompProfile=11:SeccompProfile~19- appArmorProfile=12:AppArmorProfile~30- cgroupOptions=13:CgroupOptions~38-
core/v1.SecurityProfileOCI ref=1:s baseProfile=2:SecurityProfileOCIBase
core/v1.SecurityProfileOCIBase type=1:s localhostProfile=2:s
core/v1.Service metadata=1:meta/v1.ObjectMeta spec=2:ServiceSpec status=3:ServiceStatus
core/v1.ServiceAccount metadata=1:meta/v1.ObjectMeta secrets=2:*ObjectReference imagePullSecrets=3:*LocalObjectReference automountServiceAccountToken=4:b
core/v1.ServiceAccountTokenProjection audience=1:s? expirationSeconds=2:l path=3:s user=4:l~37-
core/v1.ServicePort name=1:s? protocol=2:s? appProtocol=6:s~18- port=3:i targetPort=4:@intOrString nodePort=5:i?
core/v1.ServiceSpec ports=1:*ServicePort selector=2:%s clusterIP=3:s? clusterIPs=18:*s~20- type=4:s? externalIPs=5:*s sessionAffinity=7:s? loadBalancerIP=8:s? loadBalancerSourceRanges=9:*s externalName=10:s? externalTrafficPolicy=11:s? healthCheckNodePort=12:i? publishNotReadyAddresses=13:b? sessionAffinityConfig=14:SessionAffinityConfig ipFamilies=19:*s~20- ipFamilyPolicy=17:s~20- allocateLoadBalancerNodePorts=20:b~20- loadBalancerClass=21:s~21- internalTrafficPolicy=22:s~21- trafficDistribution=23:s~30- topologyKeys=16:*s~17-21 ipFamily=15:s~-19
core/v1.ServiceStatus loadBalancer=1:LoadBalancerStatus conditions=2:*meta/v1.Condition~20-
core/v1.SessionAffinityConfig clientIP=1:ClientIPConfig
core/v1.SleepAction seconds=1:l
core/v1.StorageOSPersistentVolumeSource volumeName=1:s? volumeNamespace=2:s? fsType=3:s? readOnly=4:b? secretRef=5:ObjectReference
core/v1.StorageOSVolumeSource volumeName=1:s? volumeNamespace=2:s? fsType=3:s? readOnly=4:b? secretRef=5:LocalObjectReference
core/v1.Sysctl name=1:s value=2:s
core/v1.TCPSocketAction port=1:@intOrString host=2:s?
core/v1.Taint key=1:s value=2:s? effect=3:s timeAdded=4:@time
core/v1.Toleration key=1:s? operator=2:s? value=3:s? effect=4:s? tolerationSeconds=5:l
core/v1.TopologySelectorLabelRequirement key=1:s values=2:*s
core/v1.TopologySelectorTerm matchLabelExpressions=1:*TopologySelectorLabelRequirement
core/v1.TopologySpreadConstraint maxSkew=1:i topologyKey=2:s whenUnsatisfiable=3:s labelSelector=4:meta/v1.LabelSelector minDomains=5:i~24- nodeAffinityPolicy=6:s~25- nodeTaintsPolicy=7:s~25- matchLabelKeys=8:*s~25-
core/v1.TypedLocalObjectReference apiGroup=1:s kind=2:s name=3:s
core/v1.TypedObjectReference apiGroup=1:s kind=2:s name=3:s namespace=4:s~26-
core/v1.Volume name=1:s =2:<VolumeSource
core/v1.VolumeDevice name=1:s devicePath=2:s
core/v1.VolumeHealthCondition status=1:s reason=2:s message=3:s?
core/v1.VolumeHealthStatus healthConditions=1:*VolumeHealthCondition lastTransitionTime=2:@time
core/v1.VolumeMount name=1:s readOnly=2:b? recursiveReadOnly=7:s~30- mountPath=3:s subPath=4:s? mountPropagation=5:s subPathExpr=6:s? bindMountOptions=8:*s~37-
core/v1.VolumeMountStatus name=1:s mountPath=2:s readOnly=3:b? recursiveReadOnly=4:s volumeStatus=5:VolumeStatus~36-
core/v1.VolumeNodeAffinity required=1:NodeSelector
core/v1.VolumeProjection secret=1:SecretProjection downwardAPI=2:DownwardAPIProjection configMap=3:ConfigMapProjection serviceAccountToken=4:ServiceAccountTokenProjection clusterTrustBundle=5:ClusterTrustBundleProjection~29- podCertificate=6:PodCertificateProjection~34-
core/v1.VolumeResourceRequirements limits=1:%@quantity requests=2:%@quantity claims=3:*ResourceClaim~26-28
core/v1.VolumeSource hostPath=1:HostPathVolumeSource emptyDir=2:EmptyDirVolumeSource gcePersistentDisk=3:GCEPersistentDiskVolumeSource awsElasticBlockStore=4:AWSElasticBlockStoreVolumeSource gitRepo=5:GitRepoVolumeSource secret=6:SecretVolumeSource nfs=7:NFSVolumeSource iscsi=8:ISCSIVolumeSource glusterfs=9:GlusterfsVolumeSource persistentVolumeClaim=10:PersistentVolumeClaimVolumeSource rbd=11:RBDVolumeSource flexVolume=12:FlexVolumeSource cinder=13:CinderVolumeSource cephfs=14:CephFSVolumeSource flocker=15:FlockerVolumeSource downwardAPI=16:DownwardAPIVolumeSource fc=17:FCVolumeSource azureFile=18:AzureFileVolumeSource configMap=19:ConfigMapVolumeSource vsphereVolume=20:VsphereVirtualDiskVolumeSource quobyte=21:QuobyteVolumeSource azureDisk=22:AzureDiskVolumeSource photonPersistentDisk=23:PhotonPersistentDiskVolumeSource projected=26:ProjectedVolumeSource portworxVolume=24:PortworxVolumeSource scaleIO=25:ScaleIOVolumeSource storageos=27:StorageOSVolumeSource csi=28:CSIVolumeSource ephemeral=29:EphemeralVolumeSource~19- image=30:ImageVolumeSource~31-
core/v1.VolumeStatus image=1:ImageVolumeStatus
core/v1.VsphereVirtualDiskVolumeSource volumePath=1:s fsType=2:s? storagePolicyName=3:s? storagePolicyID=4:s?
core/v1.WeightedPodAffinityTerm weight=1:i podAffinityTerm=2:PodAffinityTerm
core/v1.WindowsSecurityContextOptions gmsaCredentialSpecName=1:s gmsaCredentialSpec=2:s runAsUserName=3:s hostProcess=4:b~22-
core/v1.WorkloadReference name=1:s podGroup=2:s podGroupReplicaKey=3:s?
discovery/v1.Endpoint addresses=1:*s conditions=2:EndpointConditions hostname=3:s targetRef=4:core/v1.ObjectReference deprecatedTopology=5:%s nodeName=6:s zone=7:s hints=8:EndpointHints
discovery/v1.EndpointConditions ready=1:b serving=2:b terminating=3:b
discovery/v1.EndpointHints forZones=1:*ForZone forNodes=2:*ForNode~33-
discovery/v1.EndpointPort name=1:s protocol=2:s port=3:i appProtocol=4:s
discovery/v1.EndpointSlice metadata=1:meta/v1.ObjectMeta addressType=4:s endpoints=2:*Endpoint ports=3:*EndpointPort
discovery/v1.ForNode name=1:s
discovery/v1.ForZone name=1:s
discovery/v1alpha1.Endpoint addresses=1:*s conditions=2:EndpointConditions hostname=3:s targetRef=4:core/v1.ObjectReference topology=5:%s nodeName=6:s~20-
discovery/v1alpha1.EndpointConditions ready=1:b serving=2:b~20- terminating=3:b~20-
discovery/v1alpha1.EndpointPort name=1:s protocol=2:s port=3:i appProtocol=4:s~17-
discovery/v1alpha1.EndpointSlice metadata=1:meta/v1.ObjectMeta addressType=4:s endpoints=2:*Endpoint ports=3:*EndpointPort
discovery/v1beta1.Endpoint addresses=1:*s conditions=2:EndpointConditions hostname=3:s targetRef=4:core/v1.ObjectReference topology=5:%s nodeName=6:s~20- hints=7:EndpointHints~21-
discovery/v1beta1.EndpointConditions ready=1:b serving=2:b~20- terminating=3:b~20-
discovery/v1beta1.EndpointHints forZones=1:*ForZone forNodes=2:*ForNode~33-
discovery/v1beta1.EndpointPort name=1:s protocol=2:s port=3:i appProtocol=4:s
discovery/v1beta1.EndpointSlice metadata=1:meta/v1.ObjectMeta addressType=4:s endpoints=2:*Endpoint ports=3:*EndpointPort
discovery/v1beta1.ForNode name=1:s
discovery/v1beta1.ForZone name=1:s
events/v1.Event metadata=1:meta/v1.ObjectMeta eventTime=2:@microTime series=3:EventSeries reportingController=4:s? reportingInstance=5:s? action=6:s? reason=7:s? regarding=8:core/v1.ObjectReference related=9:core/v1.ObjectReference note=10:s? type=11:s? deprecatedSource=12:core/v1.EventSource deprecatedFirstTimestamp=13:@time deprecatedLastTimestamp=14:@time deprecatedCount=15:i?
events/v1.EventSeries count=1:i lastObservedTime=2:@microTime
events/v1beta1.Event metadata=1:meta/v1.ObjectMeta eventTime=2:@microTime series=3:EventSeries reportingController=4:s? reportingInstance=5:s? action=6:s? reason=7:s? regarding=8:core/v1.ObjectReference related=9:core/v1.ObjectReference note=10:s? type=11:s? deprecatedSource=12:core/v1.EventSource deprecatedFirstTimestamp=13:@time deprecatedLastTimestamp=14:@time deprecatedCount=15:i?
events/v1beta1.EventSeries count=1:i lastObservedTime=2:@microTime state=3:s~-18
extensions/v1beta1.AllowedCSIDriver name=1:s
extensions/v1beta1.AllowedFlexVolume driver=1:s
extensions/v1beta1.AllowedHostPath pathPrefix=1:s? readOnly=2:b?
extensions/v1beta1.DaemonSet metadata=1:meta/v1.ObjectMeta spec=2:DaemonSetSpec status=3:DaemonSetStatus
extensions/v1beta1.DaemonSetCondition type=1:s status=2:s lastTransitionTime=3:@time reason=4:s? message=5:s?
extensions/v1beta1.DaemonSetSpec selector=1:meta/v1.LabelSelector template=2:core/v1.PodTemplateSpec updateStrategy=3:DaemonSetUpdateStrategy minReadySeconds=4:i? templateGeneration=5:l? revisionHistoryLimit=6:i
extensions/v1beta1.DaemonSetStatus currentNumberScheduled=1:i numberMisscheduled=2:i desiredNumberScheduled=3:i numberReady=4:i observedGeneration=5:l? updatedNumberScheduled=6:i? numberAvailable=7:i? numberUnavailable=8:i? collisionCount=9:i conditions=10:*DaemonSetCondition
extensions/v1beta1.DaemonSetUpdateStrategy type=1:s? rollingUpdate=2:RollingUpdateDaemonSet
extensions/v1beta1.Deployment metadata=1:meta/v1.ObjectMeta spec=2:DeploymentSpec status=3:DeploymentStatus
extensions/v1beta1.DeploymentCondition type=1:s status=2:s lastUpdateTime=6:@time lastTransitionTime=7:@time reason=4:s? message=5:s?
extensions/v1beta1.DeploymentSchedulingConfiguration schedulingPolicy=1:scheduling/v1.WorkloadPodGroupSchedulingPolicy schedulingConstraints=2:scheduling/v1.WorkloadPodGroupSchedulingConstraints disruptionMode=3:scheduling/v1.WorkloadPodGroupDisruptionMode resourceClaims=4:*scheduling/v1.WorkloadPodGroupResourceClaim
extensions/v1beta1.DeploymentSpec replicas=1:i selector=2:meta/v1.LabelSelector template=3:core/v1.PodTemplateSpec strategy=4:DeploymentStrategy minReadySeconds=5:i? revisionHistoryLimit=6:i paused=7:b? rollbackTo=8:RollbackConfig progressDeadlineSeconds=9:i scheduling=10:DeploymentSchedulingConfiguration~38-
extensions/v1beta1.DeploymentStatus observedGeneration=1:l? replicas=2:i? updatedReplicas=3:i? readyReplicas=7:i? availableReplicas=4:i? unavailableReplicas=5:i? terminatingReplicas=9:i~33- conditions=6:*DeploymentCondition collisionCount=8:i
extensions/v1beta1.DeploymentStrategy type=1:s? rollingUpdate=2:RollingUpdateDeployment
extensions/v1beta1.FSGroupStrategyOptions rule=1:s? ranges=2:*IDRange
extensions/v1beta1.HTTPIngressPath path=1:s? pathType=3:s~18- backend=2:IngressBackend
extensions/v1beta1.HTTPIngressRuleValue paths=1:*HTTPIngressPath
extensions/v1beta1.HostPortRange min=1:i max=2:i
extensions/v1beta1.IDRange min=1:l max=2:l
extensions/v1beta1.IPBlock cidr=1:s except=2:*s
extensions/v1beta1.Ingress metadata=1:meta/v1.ObjectMeta spec=2:IngressSpec status=3:IngressStatus
extensions/v1beta1.IngressBackend serviceName=1:s? servicePort=2:@intOrString resource=3:core/v1.TypedLocalObjectReference~18-
extensions/v1beta1.IngressLoadBalancerIngress ip=1:s? hostname=2:s? ports=4:*IngressPortStatus~20-
extensions/v1beta1.IngressLoadBalancerStatus ingress=1:*IngressLoadBalancerIngress
extensions/v1beta1.IngressPortStatus port=1:i protocol=2:s error=3:s
extensions/v1beta1.IngressRule host=1:s? =2:<IngressRuleValue
extensions/v1beta1.IngressRuleValue http=1:HTTPIngressRuleValue
extensions/v1beta1.IngressSpec ingressClassName=4:s~18- backend=1:IngressBackend tls=2:*IngressTLS rules=3:*IngressRule
extensions/v1beta1.IngressStatus loadBalancer=1:IngressLoadBalancerStatus
extensions/v1beta1.IngressTLS hosts=1:*s secretName=2:s?
extensions/v1beta1.NetworkPolicy metadata=1:meta/v1.ObjectMeta spec=2:NetworkPolicySpec status=3:NetworkPolicyStatus~24-27
extensions/v1beta1.NetworkPolicyEgressRule ports=1:*NetworkPolicyPort to=2:*NetworkPolicyPeer
extensions/v1beta1.NetworkPolicyIngressRule ports=1:*NetworkPolicyPort from=2:*NetworkPolicyPeer
extensions/v1beta1.NetworkPolicyPeer podSelector=1:meta/v1.LabelSelector namespaceSelector=2:meta/v1.LabelSelector ipBlock=3:IPBlock
extensions/v1beta1.NetworkPolicyPort protocol=1:s port=2:@intOrString endPort=3:i~21-
extensions/v1beta1.NetworkPolicySpec podSelector=1:meta/v1.LabelSelector ingress=2:*NetworkPolicyIngressRule egress=3:*NetworkPolicyEgressRule policyTypes=4:*s
extensions/v1beta1.NetworkPolicyStatus conditions=1:*meta/v1.Condition
extensions/v1beta1.PodSecurityPolicy metadata=1:meta/v1.ObjectMeta spec=2:PodSecurityPolicySpec
extensions/v1beta1.PodSecurityPolicySpec privileged=1:b? defaultAddCapabilities=2:*s requiredDropCapabilities=3:*s allowedCapabilities=4:*s volumes=5:*s hostNetwork=6:b? hostPorts=7:*HostPortRange hostPID=8:b? hostIPC=9:b? seLinux=10:SELinuxStrategyOptions runAsUser=11:RunAsUserStrategyOptions runAsGroup=22:RunAsGroupStrategyOptions supplementalGroups=12:SupplementalGroupsStrategyOptions fsGroup=13:FSGroupStrategyOptions readOnlyRootFilesystem=14:b? defaultAllowPrivilegeEscalation=15:b allowPrivilegeEscalation=16:b allowedHostPaths=17:*AllowedHostPath allowedFlexVolumes=18:*AllowedFlexVolume allowedCSIDrivers=23:*AllowedCSIDriver allowedUnsafeSysctls=19:*s forbiddenSysctls=20:*s allowedProcMountTypes=21:*s runtimeClass=24:RuntimeClassStrategyOptions
extensions/v1beta1.ReplicaSet metadata=1:meta/v1.ObjectMeta spec=2:ReplicaSetSpec status=3:ReplicaSetStatus
extensions/v1beta1.ReplicaSetCondition type=1:s status=2:s lastTransitionTime=3:@time reason=4:s? message=5:s?
extensions/v1beta1.ReplicaSetSpec replicas=1:i minReadySeconds=4:i? selector=2:meta/v1.LabelSelector template=3:core/v1.PodTemplateSpec
extensions/v1beta1.ReplicaSetStatus replicas=1:i fullyLabeledReplicas=2:i? readyReplicas=4:i? availableReplicas=5:i? terminatingReplicas=7:i~33- observedGeneration=3:l? conditions=6:*ReplicaSetCondition
extensions/v1beta1.RollbackConfig revision=1:l?
extensions/v1beta1.RollingUpdateDaemonSet maxUnavailable=1:@intOrString maxSurge=2:@intOrString~21-
extensions/v1beta1.RollingUpdateDeployment maxUnavailable=1:@intOrString maxSurge=2:@intOrString
extensions/v1beta1.RunAsGroupStrategyOptions rule=1:s ranges=2:*IDRange
extensions/v1beta1.RunAsUserStrategyOptions rule=1:s ranges=2:*IDRange
extensions/v1beta1.RuntimeClassStrategyOptions allowedRuntimeClassNames=1:*s defaultRuntimeClassName=2:s
extensions/v1beta1.SELinuxStrategyOptions rule=1:s seLinuxOptions=2:core/v1.SELinuxOptions
extensions/v1beta1.Scale metadata=1:meta/v1.ObjectMeta spec=2:ScaleSpec status=3:ScaleStatus
extensions/v1beta1.ScaleSpec replicas=1:i?
extensions/v1beta1.ScaleStatus replicas=1:i selector=2:%s targetSelector=3:s?
extensions/v1beta1.SupplementalGroupsStrategyOptions rule=1:s? ranges=2:*IDRange
flowcontrol/v1.ExemptPriorityLevelConfiguration nominalConcurrencyShares=1:i lendablePercent=2:i
flowcontrol/v1.FlowDistinguisherMethod type=1:s
flowcontrol/v1.FlowSchema metadata=1:meta/v1.ObjectMeta spec=2:FlowSchemaSpec status=3:FlowSchemaStatus
flowcontrol/v1.FlowSchemaCondition type=1:s? status=2:s? lastTransitionTime=3:@time reason=4:s? message=5:s?
flowcontrol/v1.FlowSchemaSpec priorityLevelConfiguration=1:PriorityLevelConfigurationReference matchingPrecedence=2:i distinguisherMethod=3:FlowDistinguisherMethod rules=4:*PolicyRulesWithSubjects
flowcontrol/v1.FlowSchemaStatus conditions=1:*FlowSchemaCondition
flowcontrol/v1.GroupSubject name=1:s
flowcontrol/v1.LimitResponse type=1:s queuing=2:QueuingConfiguration
flowcontrol/v1.LimitedPriorityLevelConfiguration nominalConcurrencyShares=1:i limitResponse=2:LimitResponse lendablePercent=3:i borrowingLimitPercent=4:i
flowcontrol/v1.NonResourcePolicyRule verbs=1:*s nonResourceURLs=6:*s
flowcontrol/v1.PolicyRulesWithSubjects subjects=1:*Subject resourceRules=2:*ResourcePolicyRule nonResourceRules=3:*NonResourcePolicyRule
flowcontrol/v1.PriorityLevelConfiguration metadata=1:meta/v1.ObjectMeta spec=2:PriorityLevelConfigurationSpec status=3:PriorityLevelConfigurationStatus
flowcontrol/v1.PriorityLevelConfigurationCondition type=1:s? status=2:s? lastTransitionTime=3:@time reason=4:s? message=5:s?
flowcontrol/v1.PriorityLevelConfigurationReference name=1:s
flowcontrol/v1.PriorityLevelConfigurationSpec type=1:s limited=2:LimitedPriorityLevelConfiguration exempt=3:ExemptPriorityLevelConfiguration
flowcontrol/v1.PriorityLevelConfigurationStatus conditions=1:*PriorityLevelConfigurationCondition
flowcontrol/v1.QueuingConfiguration queues=1:i handSize=2:i queueLengthLimit=3:i
flowcontrol/v1.ResourcePolicyRule verbs=1:*s apiGroups=2:*s resources=3:*s clusterScope=4:b? namespaces=5:*s
flowcontrol/v1.ServiceAccountSubject namespace=1:s name=2:s
flowcontrol/v1.Subject kind=1:s user=2:UserSubject group=3:GroupSubject serviceAccount=4:ServiceAccountSubject
flowcontrol/v1.UserSubject name=1:s
flowcontrol/v1alpha1.ExemptPriorityLevelConfiguration nominalConcurrencyShares=1:i lendablePercent=2:i
flowcontrol/v1alpha1.FlowDistinguisherMethod type=1:s
flowcontrol/v1alpha1.FlowSchema metadata=1:meta/v1.ObjectMeta spec=2:FlowSchemaSpec status=3:FlowSchemaStatus
flowcontrol/v1alpha1.FlowSchemaCondition type=1:s? status=2:s? lastTransitionTime=3:@time reason=4:s? message=5:s?
flowcontrol/v1alpha1.FlowSchemaSpec priorityLevelConfiguration=1:PriorityLevelConfigurationReference matchingPrecedence=2:i distinguisherMethod=3:FlowDistinguisherMethod rules=4:*PolicyRulesWithSubjects
flowcontrol/v1alpha1.FlowSchemaStatus conditions=1:*FlowSchemaCondition
flowcontrol/v1alpha1.GroupSubject name=1:s
flowcontrol/v1alpha1.LimitResponse type=1:s queuing=2:QueuingConfiguration
flowcontrol/v1alpha1.LimitedPriorityLevelConfiguration assuredConcurrencyShares=1:i limitResponse=2:LimitResponse lendablePercent=3:i~26- borrowingLimitPercent=4:i~26-
flowcontrol/v1alpha1.NonResourcePolicyRule verbs=1:*s nonResourceURLs=6:*s
flowcontrol/v1alpha1.PolicyRulesWithSubjects subjects=1:*Subject resourceRules=2:*ResourcePolicyRule nonResourceRules=3:*NonResourcePolicyRule
flowcontrol/v1alpha1.PriorityLevelConfiguration metadata=1:meta/v1.ObjectMeta spec=2:PriorityLevelConfigurationSpec status=3:PriorityLevelConfigurationStatus
flowcontrol/v1alpha1.PriorityLevelConfigurationCondition type=1:s? status=2:s? lastTransitionTime=3:@time reason=4:s? message=5:s?
flowcontrol/v1alpha1.PriorityLevelConfigurationReference name=1:s
flowcontrol/v1alpha1.PriorityLevelConfigurationSpec type=1:s limited=2:LimitedPriorityLevelConfiguration exempt=3:ExemptPriorityLevelConfiguration~28-
flowcontrol/v1alpha1.PriorityLevelConfigurationStatus conditions=1:*PriorityLevelConfigurationCondition
flowcontrol/v1alpha1.QueuingConfiguration queues=1:i handSize=2:i queueLengthLimit=3:i
flowcontrol/v1alpha1.ResourcePolicyRule verbs=1:*s apiGroups=2:*s resources=3:*s clusterScope=4:b? namespaces=5:*s
flowcontrol/v1alpha1.ServiceAccountSubject namespace=1:s name=2:s
flowcontrol/v1alpha1.Subject kind=1:s user=2:UserSubject group=3:GroupSubject serviceAccount=4:ServiceAccountSubject
flowcontrol/v1alpha1.UserSubject name=1:s
flowcontrol/v1beta1.ExemptPriorityLevelConfiguration nominalConcurrencyShares=1:i lendablePercent=2:i
flowcontrol/v1beta1.FlowDistinguisherMethod type=1:s
flowcontrol/v1beta1.FlowSchema metadata=1:meta/v1.ObjectMeta spec=2:FlowSchemaSpec status=3:FlowSchemaStatus
flowcontrol/v1beta1.FlowSchemaCondition type=1:s? status=2:s? lastTransitionTime=3:@time reason=4:s? message=5:s?
flowcontrol/v1beta1.FlowSchemaSpec priorityLevelConfiguration=1:PriorityLevelConfigurationReference matchingPrecedence=2:i distinguisherMethod=3:FlowDistinguisherMethod rules=4:*PolicyRulesWithSubjects
flowcontrol/v1beta1.FlowSchemaStatus conditions=1:*FlowSchemaCondition
flowcontrol/v1beta1.GroupSubject name=1:s
flowcontrol/v1beta1.LimitResponse type=1:s queuing=2:QueuingConfiguration
flowcontrol/v1beta1.LimitedPriorityLevelConfiguration assuredConcurrencyShares=1:i limitResponse=2:LimitResponse lendablePercent=3:i~26- borrowingLimitPercent=4:i~26-
flowcontrol/v1beta1.NonResourcePolicyRule verbs=1:*s nonResourceURLs=6:*s
flowcontrol/v1beta1.PolicyRulesWithSubjects subjects=1:*Subject resourceRules=2:*ResourcePolicyRule nonResourceRules=3:*NonResourcePolicyRule
flowcontrol/v1beta1.PriorityLevelConfiguration metadata=1:meta/v1.ObjectMeta spec=2:PriorityLevelConfigurationSpec status=3:PriorityLevelConfigurationStatus
flowcontrol/v1beta1.PriorityLevelConfigurationCondition type=1:s? status=2:s? lastTransitionTime=3:@time reason=4:s? message=5:s?
flowcontrol/v1beta1.PriorityLevelConfigurationReference name=1:s
flowcontrol/v1beta1.PriorityLevelConfigurationSpec type=1:s limited=2:LimitedPriorityLevelConfiguration exempt=3:ExemptPriorityLevelConfiguration~28-
flowcontrol/v1beta1.PriorityLevelConfigurationStatus conditions=1:*PriorityLevelConfigurationCondition
flowcontrol/v1beta1.QueuingConfiguration queues=1:i handSize=2:i queueLengthLimit=3:i
flowcontrol/v1beta1.ResourcePolicyRule verbs=1:*s apiGroups=2:*s resources=3:*s clusterScope=4:b? namespaces=5:*s
flowcontrol/v1beta1.ServiceAccountSubject namespace=1:s name=2:s
flowcontrol/v1beta1.Subject kind=1:s user=2:UserSubject group=3:GroupSubject serviceAccount=4:ServiceAccountSubject
flowcontrol/v1beta1.UserSubject name=1:s
flowcontrol/v1beta2.ExemptPriorityLevelConfiguration nominalConcurrencyShares=1:i lendablePercent=2:i
flowcontrol/v1beta2.FlowDistinguisherMethod type=1:s
flowcontrol/v1beta2.FlowSchema metadata=1:meta/v1.ObjectMeta spec=2:FlowSchemaSpec status=3:FlowSchemaStatus
flowcontrol/v1beta2.FlowSchemaCondition type=1:s? status=2:s? lastTransitionTime=3:@time reason=4:s? message=5:s?
flowcontrol/v1beta2.FlowSchemaSpec priorityLevelConfiguration=1:PriorityLevelConfigurationReference matchingPrecedence=2:i distinguisherMethod=3:FlowDistinguisherMethod rules=4:*PolicyRulesWithSubjects
flowcontrol/v1beta2.FlowSchemaStatus conditions=1:*FlowSchemaCondition
flowcontrol/v1beta2.GroupSubject name=1:s
flowcontrol/v1beta2.LimitResponse type=1:s queuing=2:QueuingConfiguration
flowcontrol/v1beta2.LimitedPriorityLevelConfiguration assuredConcurrencyShares=1:i limitResponse=2:LimitResponse lendablePercent=3:i~26- borrowingLimitPercent=4:i~26-
flowcontrol/v1beta2.NonResourcePolicyRule verbs=1:*s nonResourceURLs=6:*s
flowcontrol/v1beta2.PolicyRulesWithSubjects subjects=1:*Subject resourceRules=2:*ResourcePolicyRule nonResourceRules=3:*NonResourcePolicyRule
flowcontrol/v1beta2.PriorityLevelConfiguration metadata=1:meta/v1.ObjectMeta spec=2:PriorityLevelConfigurationSpec status=3:PriorityLevelConfigurationStatus
flowcontrol/v1beta2.PriorityLevelConfigurationCondition type=1:s? status=2:s? lastTransitionTime=3:@time reason=4:s? message=5:s?
flowcontrol/v1beta2.PriorityLevelConfigurationReference name=1:s
flowcontrol/v1beta2.PriorityLevelConfigurationSpec type=1:s limited=2:LimitedPriorityLevelConfiguration exempt=3:ExemptPriorityLevelConfiguration~28-
flowcontrol/v1beta2.PriorityLevelConfigurationStatus conditions=1:*PriorityLevelConfigurationCondition
flowcontrol/v1beta2.QueuingConfiguration queues=1:i handSize=2:i queueLengthLimit=3:i
flowcontrol/v1beta2.ResourcePolicyRule verbs=1:*s apiGroups=2:*s resources=3:*s clusterScope=4:b? namespaces=5:*s
flowcontrol/v1beta2.ServiceAccountSubject namespace=1:s name=2:s
flowcontrol/v1beta2.Subject kind=1:s user=2:UserSubject group=3:GroupSubject serviceAccount=4:ServiceAccountSubject
flowcontrol/v1beta2.UserSubject name=1:s
flowcontrol/v1beta3.ExemptPriorityLevelConfiguration nominalConcurrencyShares=1:i lendablePercent=2:i
flowcontrol/v1beta3.FlowDistinguisherMethod type=1:s
flowcontrol/v1beta3.FlowSchema metadata=1:meta/v1.ObjectMeta spec=2:FlowSchemaSpec status=3:FlowSchemaStatus
flowcontrol/v1beta3.FlowSchemaCondition type=1:s? status=2:s? lastTransitionTime=3:@time reason=4:s? message=5:s?
flowcontrol/v1beta3.FlowSchemaSpec priorityLevelConfiguration=1:PriorityLevelConfigurationReference matchingPrecedence=2:i distinguisherMethod=3:FlowDistinguisherMethod rules=4:*PolicyRulesWithSubjects
flowcontrol/v1beta3.FlowSchemaStatus conditions=1:*FlowSchemaCondition
flowcontrol/v1beta3.GroupSubject name=1:s
flowcontrol/v1beta3.LimitResponse type=1:s queuing=2:QueuingConfiguration
flowcontrol/v1beta3.LimitedPriorityLevelConfiguration nominalConcurrencyShares=1:i limitResponse=2:LimitResponse lendablePercent=3:i borrowingLimitPercent=4:i
flowcontrol/v1beta3.NonResourcePolicyRule verbs=1:*s nonResourceURLs=6:*s
flowcontrol/v1beta3.PolicyRulesWithSubjects subjects=1:*Subject resourceRules=2:*ResourcePolicyRule nonResourceRules=3:*NonResourcePolicyRule
flowcontrol/v1beta3.PriorityLevelConfiguration metadata=1:meta/v1.ObjectMeta spec=2:PriorityLevelConfigurationSpec status=3:PriorityLevelConfigurationStatus
flowcontrol/v1beta3.PriorityLevelConfigurationCondition type=1:s? status=2:s? lastTransitionTime=3:@time reason=4:s? message=5:s?
flowcontrol/v1beta3.PriorityLevelConfigurationReference name=1:s
flowcontrol/v1beta3.PriorityLevelConfigurationSpec type=1:s limited=2:LimitedPriorityLevelConfiguration exempt=3:ExemptPriorityLevelConfiguration~28-
flowcontrol/v1beta3.PriorityLevelConfigurationStatus conditions=1:*PriorityLevelConfigurationCondition
flowcontrol/v1beta3.QueuingConfiguration queues=1:i handSize=2:i queueLengthLimit=3:i
flowcontrol/v1beta3.ResourcePolicyRule verbs=1:*s apiGroups=2:*s resources=3:*s clusterScope=4:b? namespaces=5:*s
flowcontrol/v1beta3.ServiceAccountSubject namespace=1:s name=2:s
flowcontrol/v1beta3.Subject kind=1:s user=2:UserSubject group=3:GroupSubject serviceAccount=4:ServiceAccountSubject
flowcontrol/v1beta3.UserSubject name=1:s
lifecycle/v1alpha1.Eviction metadata=1:meta/v1.ObjectMeta spec=2:EvictionSpec status=3:EvictionStatus
lifecycle/v1alpha1.EvictionPodReference name=1:s uid=2:s
lifecycle/v1alpha1.EvictionRequest metadata=1:meta/v1.ObjectMeta spec=2:EvictionRequestSpec status=3:EvictionRequestStatus
lifecycle/v1alpha1.EvictionRequestPodReference name=1:s uid=2:s
lifecycle/v1alpha1.EvictionRequestSpec target=1:EvictionRequestTarget requester=2:s intent=3:s
lifecycle/v1alpha1.EvictionRequestStatus conditions=1:*meta/v1.Condition observedGeneration=2:l
lifecycle/v1alpha1.EvictionRequestTarget pod=1:EvictionRequestPodReference
lifecycle/v1alpha1.EvictionSpec target=1:EvictionTarget
lifecycle/v1alpha1.EvictionStatus conditions=1:*meta/v1.Condition observedGeneration=2:l requesters=3:*Requester targetResponders=4:*TargetResponder responders=5:*ResponderStatus
lifecycle/v1alpha1.EvictionTarget pod=1:EvictionPodReference
lifecycle/v1alpha1.Requester name=1:s intent=2:s
lifecycle/v1alpha1.ResponderStatus name=1:s startTime=2:@time heartbeatTime=3:@time expectedCompletionTime=4:@time completionTime=5:@time message=6:s
lifecycle/v1alpha1.TargetResponder name=1:s priority=2:i state=3:s
meta/v1.Condition type=1:s status=2:s observedGeneration=3:l? lastTransitionTime=4:@time reason=5:s message=6:s
meta/v1.DeleteOptions gracePeriodSeconds=1:l preconditions=2:Preconditions orphanDependents=3:b propagationPolicy=4:s dryRun=5:*s ignoreStoreReadErrorWithClusterBreakingPotential=6:b~32-
meta/v1.FieldSelectorRequirement key=1:s operator=2:s values=3:*s
meta/v1.GroupResource group=1:s resource=2:s
meta/v1.GroupVersionKind group=1:s version=2:s kind=3:s
meta/v1.GroupVersionResource group=1:s version=2:s resource=3:s
meta/v1.LabelSelector matchLabels=1:%s matchExpressions=2:*LabelSelectorRequirement
meta/v1.LabelSelectorRequirement key=1:s operator=2:s values=3:*s
meta/v1.ManagedFieldsEntry manager=1:s? operation=2:s? apiVersion=3:s? time=4:@time fieldsType=6:s? fieldsV1=7:@json subresource=8:s?~22-
meta/v1.ObjectMeta name=1:s? generateName=2:s? namespace=3:s? selfLink=4:s? uid=5:s? resourceVersion=6:s? generation=7:l? creationTimestamp=8:@time deletionTimestamp=9:@time deletionGracePeriodSeconds=10:l labels=11:%s annotations=12:%s ownerReferences=13:*OwnerReference finalizers=14:*s managedFields=17:*ManagedFieldsEntry clusterName=15:s?~-24
meta/v1.OwnerReference apiVersion=5:s kind=1:s name=3:s uid=4:s controller=6:b blockOwnerDeletion=7:b
meta/v1.Preconditions uid=1:s resourceVersion=2:s
networking/v1.HTTPIngressPath path=1:s? pathType=3:s backend=2:IngressBackend
networking/v1.HTTPIngressRuleValue paths=1:*HTTPIngressPath
networking/v1.IPAddress metadata=1:meta/v1.ObjectMeta spec=2:IPAddressSpec
networking/v1.IPAddressSpec parentRef=1:ParentReference
networking/v1.IPBlock cidr=1:s except=2:*s
networking/v1.Ingress metadata=1:meta/v1.ObjectMeta spec=2:IngressSpec status=3:IngressStatus
networking/v1.IngressBackend service=4:IngressServiceBackend resource=3:core/v1.TypedLocalObjectReference
networking/v1.IngressClass metadata=1:meta/v1.ObjectMeta spec=2:IngressClassSpec
networking/v1.IngressClassParametersReference apiGroup=1:s kind=2:s name=3:s scope=4:s~21- namespace=5:s~21-
networking/v1.IngressClassSpec controller=1:s? parameters=2:IngressClassParametersReference
networking/v1.IngressLoadBalancerIngress ip=1:s? hostname=2:s? ports=4:*IngressPortStatus~20-
networking/v1.IngressLoadBalancerStatus ingress=1:*IngressLoadBalancerIngress
networking/v1.IngressPortStatus port=1:i protocol=2:s error=3:s
networking/v1.IngressRule host=1:s? =2:<IngressRuleValue
networking/v1.IngressRuleValue http=1:HTTPIngressRuleValue
networking/v1.IngressServiceBackend name=1:s port=2:ServiceBackendPort
networking/v1.IngressSpec ingressClassName=4:s defaultBackend=1:IngressBackend tls=2:*IngressTLS rules=3:*IngressRule
networking/v1.IngressStatus loadBalancer=1:IngressLoadBalancerStatus
networking/v1.IngressTLS hosts=1:*s secretName=2:s?
networking/v1.NetworkPolicy metadata=1:meta/v1.ObjectMeta spec=2:NetworkPolicySpec status=3:NetworkPolicyStatus~24-27
networking/v1.NetworkPolicyEgressRule ports=1:*NetworkPolicyPort to=2:*NetworkPolicyPeer
networking/v1.NetworkPolicyIngressRule ports=1:*NetworkPolicyPort from=2:*NetworkPolicyPeer
networking/v1.NetworkPolicyPeer podSelector=1:meta/v1.LabelSelector namespaceSelector=2:meta/v1.LabelSelector ipBlock=3:IPBlock
networking/v1.NetworkPolicyPort protocol=1:s port=2:@intOrString endPort=3:i~21-
networking/v1.NetworkPolicySpec podSelector=1:meta/v1.LabelSelector ingress=2:*NetworkPolicyIngressRule egress=3:*NetworkPolicyEgressRule policyTypes=4:*s
networking/v1.NetworkPolicyStatus conditions=1:*meta/v1.Condition
networking/v1.ParentReference group=1:s? resource=2:s? namespace=3:s? name=4:s?
networking/v1.ServiceBackendPort name=1:s? number=2:i?
networking/v1.ServiceCIDR metadata=1:meta/v1.ObjectMeta spec=2:ServiceCIDRSpec status=3:ServiceCIDRStatus
networking/v1.ServiceCIDRSpec cidrs=1:*s
networking/v1.ServiceCIDRStatus conditions=1:*meta/v1.Condition
networking/v1alpha1.ClusterCIDR metadata=1:meta/v1.ObjectMeta spec=2:ClusterCIDRSpec
networking/v1alpha1.ClusterCIDRSpec nodeSelector=1:core/v1.NodeSelector perNodeHostBits=2:i ipv4=3:s ipv6=4:s
networking/v1alpha1.IPAddress metadata=1:meta/v1.ObjectMeta spec=2:IPAddressSpec
networking/v1alpha1.IPAddressSpec parentRef=1:ParentReference
networking/v1alpha1.ParentReference group=1:s? resource=2:s? namespace=3:s? name=4:s? uid=5:s?~-28
networking/v1alpha1.ServiceCIDR metadata=1:meta/v1.ObjectMeta spec=2:ServiceCIDRSpec status=3:ServiceCIDRStatus
networking/v1alpha1.ServiceCIDRSpec cidrs=1:*s
networking/v1alpha1.ServiceCIDRStatus conditions=1:*meta/v1.Condition
networking/v1beta1.HTTPIngressPath path=1:s? pathType=3:s~18- backend=2:IngressBackend
networking/v1beta1.HTTPIngressRuleValue paths=1:*HTTPIngressPath
networking/v1beta1.IPAddress metadata=1:meta/v1.ObjectMeta spec=2:IPAddressSpec
networking/v1beta1.IPAddressSpec parentRef=1:ParentReference
networking/v1beta1.Ingress metadata=1:meta/v1.ObjectMeta spec=2:IngressSpec status=3:IngressStatus
networking/v1beta1.IngressBackend serviceName=1:s? servicePort=2:@intOrString resource=3:core/v1.TypedLocalObjectReference~18-
networking/v1beta1.IngressClass metadata=1:meta/v1.ObjectMeta spec=2:IngressClassSpec
networking/v1beta1.IngressClassParametersReference apiGroup=1:s kind=2:s name=3:s scope=4:s~21- namespace=5:s~21-
networking/v1beta1.IngressClassSpec controller=1:s? parameters=2:IngressClassParametersReference
networking/v1beta1.IngressLoadBalancerIngress ip=1:s? hostname=2:s? ports=4:*IngressPortStatus~20-
networking/v1beta1.IngressLoadBalancerStatus ingress=1:*IngressLoadBalancerIngress
networking/v1beta1.IngressPortStatus port=1:i protocol=2:s error=3:s
networking/v1beta1.IngressRule host=1:s? =2:<IngressRuleValue
networking/v1beta1.IngressRuleValue http=1:HTTPIngressRuleValue
networking/v1beta1.IngressSpec ingressClassName=4:s~18- backend=1:IngressBackend tls=2:*IngressTLS rules=3:*IngressRule
networking/v1beta1.IngressStatus loadBalancer=1:IngressLoadBalancerStatus
networking/v1beta1.IngressTLS hosts=1:*s secretName=2:s?
networking/v1beta1.ParentReference group=1:s? resource=2:s? namespace=3:s? name=4:s?
networking/v1beta1.ServiceCIDR metadata=1:meta/v1.ObjectMeta spec=2:ServiceCIDRSpec status=3:ServiceCIDRStatus
networking/v1beta1.ServiceCIDRSpec cidrs=1:*s
networking/v1beta1.ServiceCIDRStatus conditions=1:*meta/v1.Condition
node/v1.Overhead podFixed=1:%@quantity
node/v1.RuntimeClass metadata=1:meta/v1.ObjectMeta handler=2:s overhead=3:Overhead scheduling=4:Scheduling
node/v1.Scheduling nodeSelector=1:%s tolerations=2:*core/v1.Toleration
node/v1alpha1.Overhead podFixed=1:%@quantity
node/v1alpha1.RuntimeClass metadata=1:meta/v1.ObjectMeta spec=2:RuntimeClassSpec
node/v1alpha1.RuntimeClassSpec runtimeHandler=1:s overhead=2:Overhead scheduling=3:Scheduling
node/v1alpha1.Scheduling nodeSelector=1:%s tolerations=2:*core/v1.Toleration
node/v1beta1.Overhead podFixed=1:%@quantity
node/v1beta1.RuntimeClass metadata=1:meta/v1.ObjectMeta handler=2:s overhead=3:Overhead scheduling=4:Scheduling
node/v1beta1.Scheduling nodeSelector=1:%s tolerations=2:*core/v1.Toleration
policy/v1.Eviction metadata=1:meta/v1.ObjectMeta deleteOptions=2:meta/v1.DeleteOptions
policy/v1.PodDisruptionBudget metadata=1:meta/v1.ObjectMeta spec=2:PodDisruptionBudgetSpec status=3:PodDisruptionBudgetStatus
policy/v1.PodDisruptionBudgetSpec minAvailable=1:@intOrString selector=2:meta/v1.LabelSelector maxUnavailable=3:@intOrString unhealthyPodEvictionPolicy=4:s~26-
policy/v1.PodDisruptionBudgetStatus observedGeneration=1:l? disruptedPods=2:%@time disruptionsAllowed=3:i currentHealthy=4:i desiredHealthy=5:i expectedPods=6:i conditions=7:*meta/v1.Condition
policy/v1beta1.AllowedCSIDriver name=1:s
policy/v1beta1.AllowedFlexVolume driver=1:s
policy/v1beta1.AllowedHostPath pathPrefix=1:s? readOnly=2:b?
policy/v1beta1.Eviction metadata=1:meta/v1.ObjectMeta deleteOptions=2:meta/v1.DeleteOptions
policy/v1beta1.FSGroupStrategyOptions rule=1:s? ranges=2:*IDRange
policy/v1beta1.HostPortRange min=1:i max=2:i
policy/v1beta1.IDRange min=1:l max=2:l
policy/v1beta1.PodDisruptionBudget metadata=1:meta/v1.ObjectMeta spec=2:PodDisruptionBudgetSpec status=3:PodDisruptionBudgetStatus
policy/v1beta1.PodDisruptionBudgetSpec minAvailable=1:@intOrString selector=2:meta/v1.LabelSelector maxUnavailable=3:@intOrString unhealthyPodEvictionPolicy=4:s~26-
policy/v1beta1.PodDisruptionBudgetStatus observedGeneration=1:l? disruptedPods=2:%@time disruptionsAllowed=3:i currentHealthy=4:i desiredHealthy=5:i expectedPods=6:i conditions=7:*meta/v1.Condition~21-
policy/v1beta1.PodSecurityPolicy metadata=1:meta/v1.ObjectMeta spec=2:PodSecurityPolicySpec
policy/v1beta1.PodSecurityPolicySpec privileged=1:b? defaultAddCapabilities=2:*s requiredDropCapabilities=3:*s allowedCapabilities=4:*s volumes=5:*s hostNetwork=6:b? hostPorts=7:*HostPortRange hostPID=8:b? hostIPC=9:b? seLinux=10:SELinuxStrategyOptions runAsUser=11:RunAsUserStrategyOptions runAsGroup=22:RunAsGroupStrategyOptions supplementalGroups=12:SupplementalGroupsStrategyOptions fsGroup=13:FSGroupStrategyOptions readOnlyRootFilesystem=14:b? defaultAllowPrivilegeEscalation=15:b allowPrivilegeEscalation=16:b allowedHostPaths=17:*AllowedHostPath allowedFlexVolumes=18:*AllowedFlexVolume allowedCSIDrivers=23:*AllowedCSIDriver allowedUnsafeSysctls=19:*s forbiddenSysctls=20:*s allowedProcMountTypes=21:*s runtimeClass=24:RuntimeClassStrategyOptions
policy/v1beta1.RunAsGroupStrategyOptions rule=1:s ranges=2:*IDRange
policy/v1beta1.RunAsUserStrategyOptions rule=1:s ranges=2:*IDRange
policy/v1beta1.RuntimeClassStrategyOptions allowedRuntimeClassNames=1:*s defaultRuntimeClassName=2:s
policy/v1beta1.SELinuxStrategyOptions rule=1:s seLinuxOptions=2:core/v1.SELinuxOptions
policy/v1beta1.SupplementalGroupsStrategyOptions rule=1:s? ranges=2:*IDRange
rbac/v1.AggregationRule clusterRoleSelectors=1:*meta/v1.LabelSelector
rbac/v1.ClusterRole metadata=1:meta/v1.ObjectMeta rules=2:*PolicyRule aggregationRule=3:AggregationRule
rbac/v1.ClusterRoleBinding metadata=1:meta/v1.ObjectMeta subjects=2:*Subject roleRef=3:RoleRef
rbac/v1.PolicyRule verbs=1:*s apiGroups=2:*s resources=3:*s resourceNames=4:*s nonResourceURLs=5:*s
rbac/v1.Role metadata=1:meta/v1.ObjectMeta rules=2:*PolicyRule
rbac/v1.RoleBinding metadata=1:meta/v1.ObjectMeta subjects=2:*Subject roleRef=3:RoleRef
rbac/v1.RoleRef apiGroup=1:s kind=2:s name=3:s
rbac/v1.Subject kind=1:s apiGroup=2:s? name=3:s namespace=4:s?
rbac/v1alpha1.AggregationRule clusterRoleSelectors=1:*meta/v1.LabelSelector
rbac/v1alpha1.ClusterRole metadata=1:meta/v1.ObjectMeta rules=2:*PolicyRule aggregationRule=3:AggregationRule
rbac/v1alpha1.ClusterRoleBinding metadata=1:meta/v1.ObjectMeta subjects=2:*Subject roleRef=3:RoleRef
rbac/v1alpha1.PolicyRule verbs=1:*s apiGroups=3:*s resources=4:*s resourceNames=5:*s nonResourceURLs=6:*s
rbac/v1alpha1.Role metadata=1:meta/v1.ObjectMeta rules=2:*PolicyRule
rbac/v1alpha1.RoleBinding metadata=1:meta/v1.ObjectMeta subjects=2:*Subject roleRef=3:RoleRef
rbac/v1alpha1.RoleRef apiGroup=1:s kind=2:s name=3:s
rbac/v1alpha1.Subject kind=1:s apiVersion=2:s? name=3:s namespace=4:s?
rbac/v1beta1.AggregationRule clusterRoleSelectors=1:*meta/v1.LabelSelector
rbac/v1beta1.ClusterRole metadata=1:meta/v1.ObjectMeta rules=2:*PolicyRule aggregationRule=3:AggregationRule
rbac/v1beta1.ClusterRoleBinding metadata=1:meta/v1.ObjectMeta subjects=2:*Subject roleRef=3:RoleRef
rbac/v1beta1.PolicyRule verbs=1:*s apiGroups=2:*s resources=3:*s resourceNames=4:*s nonResourceURLs=5:*s
rbac/v1beta1.Role metadata=1:meta/v1.ObjectMeta rules=2:*PolicyRule
rbac/v1beta1.RoleBinding metadata=1:meta/v1.ObjectMeta subjects=2:*Subject roleRef=3:RoleRef
rbac/v1beta1.RoleRef apiGroup=1:s kind=2:s name=3:s
rbac/v1beta1.Subject kind=1:s apiGroup=2:s? name=3:s namespace=4:s?
resource/v1.AllocatedDeviceStatus driver=1:s pool=2:s device=3:s shareID=7:s conditions=4:*meta/v1.Condition data=5:@json networkData=6:NetworkDeviceData
resource/v1.AllocationResult devices=1:DeviceAllocationResult nodeSelector=3:core/v1.NodeSelector allocationTimestamp=5:@time
resource/v1.CELDeviceSelector expression=1:s
resource/v1.CapacityRequestPolicy default=1:@quantity validValues=3:*@quantity validRange=4:CapacityRequestPolicyRange
resource/v1.CapacityRequestPolicyRange min=1:@quantity max=2:@quantity step=3:@quantity
resource/v1.CapacityRequirements requests=1:%@quantity
resource/v1.Counter value=1:@quantity consumptionPolicy=2:CapacityRequestPolicy~38-
resource/v1.CounterRequirement value=1:@quantity valueFrom=2:CounterValueFrom~38-
resource/v1.CounterSet name=1:s counters=2:%Counter
resource/v1.CounterSetConsumption counterSet=1:s counters=2:%@quantity
resource/v1.CounterValueFrom capacityName=1:s
resource/v1.Device name=1:s attributes=2:%DeviceAttribute capacity=3:%DeviceCapacity consumesCounters=4:*DeviceCounterConsumption nodeName=5:s nodeSelector=6:core/v1.NodeSelector allNodes=7:b taints=8:*DeviceTaint bindsToNode=9:b bindingConditions=10:*s bindingFailureConditions=11:*s allowMultipleAllocations=12:b nodeAllocatableResources=14:%NodeAllocatableResource~37- nodeAllocatableResourceMappings=13:%NodeAllocatableResourceMapping~36-36
resource/v1.DeviceAllocationConfiguration source=1:s requests=2:*s =3:<DeviceConfiguration
resource/v1.DeviceAllocationResult results=1:*DeviceRequestAllocationResult config=2:*DeviceAllocationConfiguration
resource/v1.DeviceAttribute int=2:l bool=3:b string=4:s version=5:s ints=6:*l~36- bools=7:*b~36- strings=8:*s~36- versions=9:*s~36-
resource/v1.DeviceCapacity value=1:@quantity requestPolicy=2:CapacityRequestPolicy
resource/v1.DeviceClaim requests=1:*DeviceRequest constraints=2:*DeviceConstraint config=3:*DeviceClaimConfiguration
resource/v1.DeviceClaimConfiguration requests=1:*s =2:<DeviceConfiguration
resource/v1.DeviceClass metadata=1:meta/v1.ObjectMeta spec=2:DeviceClassSpec
resource/v1.DeviceClassConfiguration =1:<DeviceConfiguration
resource/v1.DeviceClassSpec selectors=1:*DeviceSelector config=2:*DeviceClassConfiguration extendedResourceName=4:s extendedResourceRequest=5:ExtendedResourceRequest~38-
resource/v1.DeviceConfiguration opaque=1:OpaqueDeviceConfiguration
resource/v1.DeviceConstraint requests=1:*s matchAttribute=2:s distinctAttribute=3:s
resource/v1.DeviceCounterConsumption counterSet=1:s counters=2:%CounterRequirement compatibilityGroups=3:*s~37-
resource/v1.DeviceDerivedAttribute name=1:s expression=2:s
resource/v1.DeviceRequest name=1:s exactly=2:ExactDeviceRequest firstAvailable=3:*DeviceSubRequest
resource/v1.DeviceRequestAllocationResult request=1:s driver=2:s pool=3:s device=4:s adminAccess=5:b tolerations=6:*DeviceToleration bindingConditions=7:*s bindingFailureConditions=8:*s shareID=9:s consumedCapacity=10:%@quantity skipNodeOperations=11:*s~37- consumedCounters=12:*CounterSetConsumption~38-
resource/v1.DeviceSelector cel=1:CELDeviceSelector
resource/v1.DeviceSubRequest name=1:s deviceClassName=2:s selectors=3:*DeviceSelector allocationMode=4:s? count=5:l? tolerations=6:*DeviceToleration capacity=7:CapacityRequirements derivedAttributes=8:*DeviceDerivedAttribute~37-
resource/v1.DeviceTaint key=1:s value=2:s? effect=3:s timeAdded=4:@time
resource/v1.DeviceTaintRule metadata=1:meta/v1.ObjectMeta spec=2:DeviceTaintRuleSpec status=3:DeviceTaintRuleStatus
resource/v1.DeviceTaintRuleSpec deviceSelector=1:DeviceTaintSelector taint=2:DeviceTaint
resource/v1.DeviceTaintRuleStatus conditions=1:*meta/v1.Condition
resource/v1.DeviceTaintSelector driver=2:s pool=3:s device=4:s all=6:b~38-
resource/v1.DeviceToleration key=1:s? operator=2:s? value=3:s? effect=4:s? tolerationSeconds=5:l
resource/v1.ExactDeviceRequest deviceClassName=1:s selectors=2:*DeviceSelector allocationMode=3:s? count=4:l? adminAccess=5:b tolerations=6:*DeviceToleration capacity=7:CapacityRequirements derivedAttributes=8:*DeviceDerivedAttribute~37-
resource/v1.ExtendedResourceRequest capacity=1:CapacityRequirements
resource/v1.NetworkDeviceData interfaceName=1:s? ips=2:*s hardwareAddress=3:s?
resource/v1.NodeAllocatableMapping capacityKey=1:s capacityMultiplier=2:@quantity deviceMultiplier=3:@quantity
resource/v1.NodeAllocatableOverhead perPod=1:@quantity perContainer=2:@quantity
resource/v1.NodeAllocatableResource mapping=3:NodeAllocatableMapping overhead=4:NodeAllocatableOverhead
resource/v1.NodeAllocatableResourceMapping capacityKey=1:s allocationMultiplier=2:@quantity
resource/v1.OpaqueDeviceConfiguration driver=1:s parameters=2:@json
resource/v1.ResourceClaim metadata=1:meta/v1.ObjectMeta spec=2:ResourceClaimSpec status=3:ResourceClaimStatus
resource/v1.ResourceClaimConsumerReference apiGroup=1:s? resource=3:s name=4:s uid=5:s
resource/v1.ResourceClaimSpec devices=1:DeviceClaim
resource/v1.ResourceClaimStatus allocation=1:AllocationResult reservedFor=2:*ResourceClaimConsumerReference devices=4:*AllocatedDeviceStatus
resource/v1.ResourceClaimTemplate metadata=1:meta/v1.ObjectMeta spec=2:ResourceClaimTemplateSpec
resource/v1.ResourceClaimTemplateSpec metadata=1:meta/v1.ObjectMeta spec=2:ResourceClaimSpec
resource/v1.ResourcePool name=1:s generation=2:l resourceSliceCount=3:l
resource/v1.ResourceSlice metadata=1:meta/v1.ObjectMeta spec=2:ResourceSliceSpec
resource/v1.ResourceSliceSpec driver=1:s pool=2:ResourcePool nodeName=3:s nodeSelector=4:core/v1.NodeSelector allNodes=5:b devices=6:*Device perDeviceNodeSelection=7:b sharedCounters=8:*CounterSet partitionTypeAttribute=9:s~37- skipNodeOperations=10:*s~37-
resource/v1alpha1.AllocationResult resourceHandle=1:s? availableOnNodes=2:core/v1.NodeSelector shareable=3:b?
resource/v1alpha1.PodScheduling metadata=1:meta/v1.ObjectMeta spec=2:PodSchedulingSpec status=3:PodSchedulingStatus
resource/v1alpha1.PodSchedulingSpec selectedNode=1:s? potentialNodes=2:*s
resource/v1alpha1.PodSchedulingStatus resourceClaims=1:*ResourceClaimSchedulingStatus
resource/v1alpha1.ResourceClaim metadata=1:meta/v1.ObjectMeta spec=2:ResourceClaimSpec status=3:ResourceClaimStatus
resource/v1alpha1.ResourceClaimConsumerReference apiGroup=1:s? resource=3:s name=4:s uid=5:s
resource/v1alpha1.ResourceClaimParametersReference apiGroup=1:s? kind=2:s name=3:s
resource/v1alpha1.ResourceClaimSchedulingStatus name=1:s? unsuitableNodes=2:*s
resource/v1alpha1.ResourceClaimSpec resourceClassName=1:s parametersRef=2:ResourceClaimParametersReference allocationMode=3:s?
resource/v1alpha1.ResourceClaimStatus driverName=1:s? allocation=2:AllocationResult reservedFor=3:*ResourceClaimConsumerReference deallocationRequested=4:b?
resource/v1alpha1.ResourceClaimTemplate metadata=1:meta/v1.ObjectMeta spec=2:ResourceClaimTemplateSpec
resource/v1alpha1.ResourceClaimTemplateSpec metadata=1:meta/v1.ObjectMeta spec=2:ResourceClaimSpec
resource/v1alpha1.ResourceClass metadata=1:meta/v1.ObjectMeta driverName=2:s parametersRef=3:ResourceClassParametersReference suitableNodes=4:core/v1.NodeSelector
resource/v1alpha1.ResourceClassParametersReference apiGroup=1:s? kind=2:s name=3:s namespace=4:s?
resource/v1alpha2.AllocationResult resourceHandles=1:*ResourceHandle availableOnNodes=2:core/v1.NodeSelector shareable=3:b?
resource/v1alpha2.AllocationResultModel namedResources=1:NamedResourcesAllocationResult
resource/v1alpha2.DriverAllocationResult vendorRequestParameters=1:@json =2:<AllocationResultModel
resource/v1alpha2.DriverRequests driverName=1:s? vendorParameters=2:@json requests=3:*ResourceRequest
resource/v1alpha2.NamedResourcesAllocationResult name=1:s
resource/v1alpha2.NamedResourcesAttribute name=1:s =2:<NamedResourcesAttributeValue
resource/v1alpha2.NamedResourcesAttributeValue quantity=6:@quantity bool=2:b int=7:l intSlice=8:NamedResourcesIntSlice string=5:s stringSlice=9:NamedResourcesStringSlice version=10:s
resource/v1alpha2.NamedResourcesFilter selector=1:s
resource/v1alpha2.NamedResourcesInstance name=1:s attributes=2:*NamedResourcesAttribute
resource/v1alpha2.NamedResourcesIntSlice ints=1:*l
resource/v1alpha2.NamedResourcesRequest selector=1:s
resource/v1alpha2.NamedResourcesResources instances=1:*NamedResourcesInstance
resource/v1alpha2.NamedResourcesStringSlice strings=1:*s
resource/v1alpha2.PodSchedulingContext metadata=1:meta/v1.ObjectMeta spec=2:PodSchedulingContextSpec status=3:PodSchedulingContextStatus
resource/v1alpha2.PodSchedulingContextSpec selectedNode=1:s? potentialNodes=2:*s
resource/v1alpha2.PodSchedulingContextStatus resourceClaims=1:*ResourceClaimSchedulingStatus
resource/v1alpha2.ResourceClaim metadata=1:meta/v1.ObjectMeta spec=2:ResourceClaimSpec status=3:ResourceClaimStatus
resource/v1alpha2.ResourceClaimConsumerReference apiGroup=1:s? resource=3:s name=4:s uid=5:s
resource/v1alpha2.ResourceClaimParameters metadata=1:meta/v1.ObjectMeta generatedFrom=2:ResourceClaimParametersReference shareable=3:b? driverRequests=4:*DriverRequests
resource/v1alpha2.ResourceClaimParametersReference apiGroup=1:s? kind=2:s name=3:s
resource/v1alpha2.ResourceClaimSchedulingStatus name=1:s? unsuitableNodes=2:*s
resource/v1alpha2.ResourceClaimSpec resourceClassName=1:s parametersRef=2:ResourceClaimParametersReference allocationMode=3:s?
resource/v1alpha2.ResourceClaimStatus driverName=1:s? allocation=2:AllocationResult reservedFor=3:*ResourceClaimConsumerReference deallocationRequested=4:b?
resource/v1alpha2.ResourceClaimTemplate metadata=1:meta/v1.ObjectMeta spec=2:ResourceClaimTemplateSpec
resource/v1alpha2.ResourceClaimTemplateSpec metadata=1:meta/v1.ObjectMeta spec=2:ResourceClaimSpec
resource/v1alpha2.ResourceClass metadata=1:meta/v1.ObjectMeta driverName=2:s parametersRef=3:ResourceClassParametersReference suitableNodes=4:core/v1.NodeSelector structuredParameters=5:b~30-
resource/v1alpha2.ResourceClassParameters metadata=1:meta/v1.ObjectMeta generatedFrom=2:ResourceClassParametersReference vendorParameters=3:*VendorParameters filters=4:*ResourceFilter
resource/v1alpha2.ResourceClassParametersReference apiGroup=1:s? kind=2:s name=3:s namespace=4:s?
resource/v1alpha2.ResourceFilter driverName=1:s? =2:<ResourceFilterModel
resource/v1alpha2.ResourceFilterModel namedResources=1:NamedResourcesFilter
resource/v1alpha2.ResourceHandle driverName=1:s? data=2:s? structuredData=5:StructuredResourceHandle~30-
resource/v1alpha2.ResourceModel namedResources=1:NamedResourcesResources
resource/v1alpha2.ResourceRequest vendorParameters=1:@json =2:<ResourceRequestModel
resource/v1alpha2.ResourceRequestModel namedResources=1:NamedResourcesRequest
resource/v1alpha2.ResourceSlice metadata=1:meta/v1.ObjectMeta nodeName=2:s? driverName=3:s =4:<ResourceModel
resource/v1alpha2.StructuredResourceHandle vendorClassParameters=1:@json vendorClaimParameters=2:@json nodeName=4:s? results=5:*DriverAllocationResult
resource/v1alpha2.VendorParameters driverName=1:s? parameters=2:@json
resource/v1alpha3.AllocatedDeviceStatus driver=1:s pool=2:s device=3:s conditions=4:*meta/v1.Condition data=5:@json networkData=6:NetworkDeviceData
resource/v1alpha3.AllocationResult devices=1:DeviceAllocationResult nodeSelector=3:core/v1.NodeSelector controller=4:s?~-31
resource/v1alpha3.BasicDevice attributes=1:%DeviceAttribute capacity=2:%@quantity consumesCounters=3:*DeviceCounterConsumption~33- nodeName=4:s~33- nodeSelector=5:core/v1.NodeSelector~33- allNodes=6:b~33- taints=7:*DeviceTaint~33-
resource/v1alpha3.CELDeviceSelector expression=1:s
resource/v1alpha3.Counter value=1:@quantity
resource/v1alpha3.CounterSet name=1:s counters=2:%Counter
resource/v1alpha3.Device name=1:s basic=2:BasicDevice
resource/v1alpha3.DeviceAllocationConfiguration source=1:s requests=2:*s =3:<DeviceConfiguration
resource/v1alpha3.DeviceAllocationResult results=1:*DeviceRequestAllocationResult config=2:*DeviceAllocationConfiguration
resource/v1alpha3.DeviceAttribute int=2:l bool=3:b string=4:s version=5:s
resource/v1alpha3.DeviceClaim requests=1:*DeviceRequest constraints=2:*DeviceConstraint config=3:*DeviceClaimConfiguration
resource/v1alpha3.DeviceClaimConfiguration requests=1:*s =2:<DeviceConfiguration
resource/v1alpha3.DeviceClass metadata=1:meta/v1.ObjectMeta spec=2:DeviceClassSpec
resource/v1alpha3.DeviceClassConfiguration =1:<DeviceConfiguration
resource/v1alpha3.DeviceClassSpec selectors=1:*DeviceSelector config=2:*DeviceClassConfiguration suitableNodes=3:core/v1.NodeSelector~-31
resource/v1alpha3.DeviceConfiguration opaque=1:OpaqueDeviceConfiguration
resource/v1alpha3.DeviceConstraint requests=1:*s matchAttribute=2:s
resource/v1alpha3.DeviceCounterConsumption counterSet=1:s counters=2:%Counter
resource/v1alpha3.DeviceRequest name=1:s deviceClassName=2:s selectors=3:*DeviceSelector allocationMode=4:s? count=5:l? adminAccess=6:b firstAvailable=7:*DeviceSubRequest~33- tolerations=8:*DeviceToleration~33-
resource/v1alpha3.DeviceRequestAllocationResult request=1:s driver=2:s pool=3:s device=4:s adminAccess=5:b~32- tolerations=6:*DeviceToleration~33-
resource/v1alpha3.DeviceSelector cel=1:CELDeviceSelector
resource/v1alpha3.DeviceSubRequest name=1:s deviceClassName=2:s selectors=3:*DeviceSelector allocationMode=4:s? count=5:l? tolerations=7:*DeviceToleration
resource/v1alpha3.DeviceTaint key=1:s value=2:s? effect=3:s timeAdded=4:@time
resource/v1alpha3.DeviceTaintRule metadata=1:meta/v1.ObjectMeta spec=2:DeviceTaintRuleSpec status=3:DeviceTaintRuleStatus~35-
resource/v1alpha3.DeviceTaintRuleSpec deviceSelector=1:DeviceTaintSelector taint=2:DeviceTaint
resource/v1alpha3.DeviceTaintRuleStatus conditions=1:*meta/v1.Condition
resource/v1alpha3.DeviceTaintSelector driver=2:s pool=3:s device=4:s all=6:b~38- deviceClassName=1:s~-34 selectors=5:*DeviceSelector~-34
resource/v1alpha3.DeviceToleration key=1:s? operator=2:s? value=3:s? effect=4:s? tolerationSeconds=5:l
resource/v1alpha3.NetworkDeviceData interfaceName=1:s? ips=2:*s hardwareAddress=3:s?
resource/v1alpha3.OpaqueDeviceConfiguration driver=1:s parameters=2:@json
resource/v1alpha3.PartitionTypeStatus attribute=4:s? type=1:s? total=2:i allocatable=3:i
resource/v1alpha3.PodSchedulingContext metadata=1:meta/v1.ObjectMeta spec=2:PodSchedulingContextSpec status=3:PodSchedulingContextStatus
resource/v1alpha3.PodSchedulingContextSpec selectedNode=1:s? potentialNodes=2:*s
resource/v1alpha3.PodSchedulingContextStatus resourceClaims=1:*ResourceClaimSchedulingStatus
resource/v1alpha3.PoolStatus driver=1:s? poolName=2:s? generation=9:l resourceSliceCount=8:i totalDevices=4:i allocatedDevices=5:i availableDevices=6:i unavailableDevices=7:i nodeName=3:s validationError=10:s partitionSummary=11:*PartitionTypeStatus~37- shareableSummary=13:ShareableSummaryStatus~37-
resource/v1alpha3.ResourceClaim metadata=1:meta/v1.ObjectMeta spec=2:ResourceClaimSpec status=3:ResourceClaimStatus
resource/v1alpha3.ResourceClaimConsumerReference apiGroup=1:s? resource=3:s name=4:s uid=5:s
resource/v1alpha3.ResourceClaimSchedulingStatus name=1:s unsuitableNodes=2:*s
resource/v1alpha3.ResourceClaimSpec devices=1:DeviceClaim controller=2:s?~-31
resource/v1alpha3.ResourceClaimStatus allocation=1:AllocationResult reservedFor=2:*ResourceClaimConsumerReference devices=4:*AllocatedDeviceStatus~32- deallocationRequested=3:b?~-31
resource/v1alpha3.ResourceClaimTemplate metadata=1:meta/v1.ObjectMeta spec=2:ResourceClaimTemplateSpec
resource/v1alpha3.ResourceClaimTemplateSpec metadata=1:meta/v1.ObjectMeta spec=2:ResourceClaimSpec
resource/v1alpha3.ResourcePool name=1:s generation=2:l resourceSliceCount=3:l
resource/v1alpha3.ResourcePoolStatusRequest metadata=1:meta/v1.ObjectMeta spec=2:ResourcePoolStatusRequestSpec status=3:ResourcePoolStatusRequestStatus
resource/v1alpha3.ResourcePoolStatusRequestSpec driver=1:s poolName=2:s limit=3:i defaultPartitionTypeAttribute=4:s~37-
resource/v1alpha3.ResourcePoolStatusRequestStatus poolCount=6:i pools=2:*PoolStatus conditions=3:*meta/v1.Condition
resource/v1alpha3.ResourceSlice metadata=1:meta/v1.ObjectMeta spec=2:ResourceSliceSpec
resource/v1alpha3.ResourceSliceSpec driver=1:s pool=2:ResourcePool nodeName=3:s? nodeSelector=4:core/v1.NodeSelector allNodes=5:b? devices=6:*Device perDeviceNodeSelection=7:b~33- sharedCounters=8:*CounterSet~33-
resource/v1alpha3.ShareableCapacityStatus name=1:s? total=2:@quantity consumed=3:@quantity available=4:@quantity
resource/v1alpha3.ShareableSummaryStatus fullyAvailableDevices=1:i partiallyAvailableDevices=2:i capacity=3:*ShareableCapacityStatus
resource/v1beta1.AllocatedDeviceStatus driver=1:s pool=2:s device=3:s shareID=7:s~34- conditions=4:*meta/v1.Condition data=5:@json networkData=6:NetworkDeviceData
resource/v1beta1.AllocationResult devices=1:DeviceAllocationResult nodeSelector=3:core/v1.NodeSelector allocationTimestamp=5:@time~34-
resource/v1beta1.BasicDevice attributes=1:%DeviceAttribute capacity=2:%DeviceCapacity consumesCounters=3:*DeviceCounterConsumption~33- nodeName=4:s~33- nodeSelector=5:core/v1.NodeSelector~33- allNodes=6:b~33- taints=7:*DeviceTaint~33- bindsToNode=8:b~34- bindingConditions=9:*s~34- bindingFailureConditions=10:*s~34- allowMultipleAllocations=11:b~34- nodeAllocatableResources=14:%NodeAllocatableResource~37- nodeAllocatableResourceMappings=12:%NodeAllocatableResourceMapping~36-36
resource/v1beta1.CELDeviceSelector expression=1:s
resource/v1beta1.CapacityRequestPolicy default=1:@quantity validValues=3:*@quantity validRange=4:CapacityRequestPolicyRange
resource/v1beta1.CapacityRequestPolicyRange min=1:@quantity max=2:@quantity step=3:@quantity
resource/v1beta1.CapacityRequirements requests=1:%@quantity
resource/v1beta1.Counter value=1:@quantity consumptionPolicy=2:CapacityRequestPolicy~38-
resource/v1beta1.CounterRequirement value=1:@quantity valueFrom=2:CounterValueFrom~38-
resource/v1beta1.CounterSet name=1:s counters=2:%Counter
resource/v1beta1.CounterSetConsumption counterSet=1:s counters=2:%@quantity
resource/v1beta1.CounterValueFrom capacityName=1:s
resource/v1beta1.Device name=1:s basic=2:BasicDevice
resource/v1beta1.DeviceAllocationConfiguration source=1:s requests=2:*s =3:<DeviceConfiguration
resource/v1beta1.DeviceAllocationResult results=1:*DeviceRequestAllocationResult config=2:*DeviceAllocationConfiguration
resource/v1beta1.DeviceAttribute int=2:l bool=3:b string=4:s version=5:s ints=6:*l~36- bools=7:*b~36- strings=8:*s~36- versions=9:*s~36-
resource/v1beta1.DeviceCapacity value=1:@quantity requestPolicy=2:CapacityRequestPolicy~34-
resource/v1beta1.DeviceClaim requests=1:*DeviceRequest constraints=2:*DeviceConstraint config=3:*DeviceClaimConfiguration
resource/v1beta1.DeviceClaimConfiguration requests=1:*s =2:<DeviceConfiguration
resource/v1beta1.DeviceClass metadata=1:meta/v1.ObjectMeta spec=2:DeviceClassSpec
resource/v1beta1.DeviceClassConfiguration =1:<DeviceConfiguration
resource/v1beta1.DeviceClassSpec selectors=1:*DeviceSelector config=2:*DeviceClassConfiguration extendedResourceName=4:s~34- extendedResourceRequest=5:ExtendedResourceRequest~38-
resource/v1beta1.DeviceConfiguration opaque=1:OpaqueDeviceConfiguration
resource/v1beta1.DeviceConstraint requests=1:*s matchAttribute=2:s distinctAttribute=3:s~34-
resource/v1beta1.DeviceCounterConsumption counterSet=1:s counters=2:%CounterRequirement compatibilityGroups=3:*s~37-
resource/v1beta1.DeviceDerivedAttribute name=1:s expression=2:s
resource/v1beta1.DeviceRequest name=1:s deviceClassName=2:s selectors=3:*DeviceSelector allocationMode=4:s? count=5:l? adminAccess=6:b firstAvailable=7:*DeviceSubRequest~33- tolerations=8:*DeviceToleration~33- capacity=9:CapacityRequirements~34- derivedAttributes=10:*DeviceDerivedAttribute~37-
resource/v1beta1.DeviceRequestAllocationResult request=1:s driver=2:s pool=3:s device=4:s adminAccess=5:b tolerations=6:*DeviceToleration~33- bindingConditions=7:*s~34- bindingFailureConditions=8:*s~34- shareID=9:s~34- consumedCapacity=10:%@quantity~34- skipNodeOperations=11:*s~37- consumedCounters=12:*CounterSetConsumption~38-
resource/v1beta1.DeviceSelector cel=1:CELDeviceSelector
resource/v1beta1.DeviceSubRequest name=1:s deviceClassName=2:s selectors=3:*DeviceSelector allocationMode=4:s? count=5:l? tolerations=7:*DeviceToleration capacity=8:CapacityRequirements~34- derivedAttributes=9:*DeviceDerivedAttribute~37-
resource/v1beta1.DeviceTaint key=1:s value=2:s? effect=3:s timeAdded=4:@time
resource/v1beta1.DeviceToleration key=1:s? operator=2:s? value=3:s? effect=4:s? tolerationSeconds=5:l
resource/v1beta1.ExtendedResourceRequest capacity=1:CapacityRequirements
resource/v1beta1.NetworkDeviceData interfaceName=1:s? ips=2:*s hardwareAddress=3:s?
resource/v1beta1.NodeAllocatableMapping capacityKey=1:s capacityMultiplier=2:@quantity deviceMultiplier=3:@quantity
resource/v1beta1.NodeAllocatableOverhead perPod=1:@quantity perContainer=2:@quantity
resource/v1beta1.NodeAllocatableResource mapping=3:NodeAllocatableMapping overhead=4:NodeAllocatableOverhead
resource/v1beta1.NodeAllocatableResourceMapping capacityKey=1:s allocationMultiplier=2:@quantity
resource/v1beta1.OpaqueDeviceConfiguration driver=1:s parameters=2:@json
resource/v1beta1.ResourceClaim metadata=1:meta/v1.ObjectMeta spec=2:ResourceClaimSpec status=3:ResourceClaimStatus
resource/v1beta1.ResourceClaimConsumerReference apiGroup=1:s? resource=3:s name=4:s uid=5:s
resource/v1beta1.ResourceClaimSpec devices=1:DeviceClaim
resource/v1beta1.ResourceClaimStatus allocation=1:AllocationResult reservedFor=2:*ResourceClaimConsumerReference devices=4:*AllocatedDeviceStatus
resource/v1beta1.ResourceClaimTemplate metadata=1:meta/v1.ObjectMeta spec=2:ResourceClaimTemplateSpec
resource/v1beta1.ResourceClaimTemplateSpec metadata=1:meta/v1.ObjectMeta spec=2:ResourceClaimSpec
resource/v1beta1.ResourcePool name=1:s generation=2:l resourceSliceCount=3:l
resource/v1beta1.ResourceSlice metadata=1:meta/v1.ObjectMeta spec=2:ResourceSliceSpec
resource/v1beta1.ResourceSliceSpec driver=1:s pool=2:ResourcePool nodeName=3:s? nodeSelector=4:core/v1.NodeSelector allNodes=5:b? devices=6:*Device perDeviceNodeSelection=7:b~33- sharedCounters=8:*CounterSet~33- partitionTypeAttribute=9:s~37- skipNodeOperations=10:*s~37-
resource/v1beta2.AllocatedDeviceStatus driver=1:s pool=2:s device=3:s shareID=7:s~34- conditions=4:*meta/v1.Condition data=5:@json networkData=6:NetworkDeviceData
resource/v1beta2.AllocationResult devices=1:DeviceAllocationResult nodeSelector=3:core/v1.NodeSelector allocationTimestamp=5:@time~34-
resource/v1beta2.CELDeviceSelector expression=1:s
resource/v1beta2.CapacityRequestPolicy default=1:@quantity validValues=3:*@quantity validRange=4:CapacityRequestPolicyRange
resource/v1beta2.CapacityRequestPolicyRange min=1:@quantity max=2:@quantity step=3:@quantity
resource/v1beta2.CapacityRequirements requests=1:%@quantity
resource/v1beta2.Counter value=1:@quantity consumptionPolicy=2:CapacityRequestPolicy~38-
resource/v1beta2.CounterRequirement value=1:@quantity valueFrom=2:CounterValueFrom~38-
resource/v1beta2.CounterSet name=1:s counters=2:%Counter
resource/v1beta2.CounterSetConsumption counterSet=1:s counters=2:%@quantity
resource/v1beta2.CounterValueFrom capacityName=1:s
resource/v1beta2.Device name=1:s attributes=2:%DeviceAttribute capacity=3:%DeviceCapacity consumesCounters=4:*DeviceCounterConsumption nodeName=5:s nodeSelector=6:core/v1.NodeSelector allNodes=7:b taints=8:*DeviceTaint bindsToNode=9:b~34- bindingConditions=10:*s~34- bindingFailureConditions=11:*s~34- allowMultipleAllocations=12:b~34- nodeAllocatableResources=14:%NodeAllocatableResource~37- nodeAllocatableResourceMappings=13:%NodeAllocatableResourceMapping~36-36
resource/v1beta2.DeviceAllocationConfiguration source=1:s requests=2:*s =3:<DeviceConfiguration
resource/v1beta2.DeviceAllocationResult results=1:*DeviceRequestAllocationResult config=2:*DeviceAllocationConfiguration
resource/v1beta2.DeviceAttribute int=2:l bool=3:b string=4:s version=5:s ints=6:*l~36- bools=7:*b~36- strings=8:*s~36- versions=9:*s~36-
resource/v1beta2.DeviceCapacity value=1:@quantity requestPolicy=2:CapacityRequestPolicy~34-
resource/v1beta2.DeviceClaim requests=1:*DeviceRequest constraints=2:*DeviceConstraint config=3:*DeviceClaimConfiguration
resource/v1beta2.DeviceClaimConfiguration requests=1:*s =2:<DeviceConfiguration
resource/v1beta2.DeviceClass metadata=1:meta/v1.ObjectMeta spec=2:DeviceClassSpec
resource/v1beta2.DeviceClassConfiguration =1:<DeviceConfiguration
resource/v1beta2.DeviceClassSpec selectors=1:*DeviceSelector config=2:*DeviceClassConfiguration extendedResourceName=4:s~34- extendedResourceRequest=5:ExtendedResourceRequest~38-
resource/v1beta2.DeviceConfiguration opaque=1:OpaqueDeviceConfiguration
resource/v1beta2.DeviceConstraint requests=1:*s matchAttribute=2:s distinctAttribute=3:s~34-
resource/v1beta2.DeviceCounterConsumption counterSet=1:s counters=2:%CounterRequirement compatibilityGroups=3:*s~37-
resource/v1beta2.DeviceDerivedAttribute name=1:s expression=2:s
resource/v1beta2.DeviceRequest name=1:s exactly=2:ExactDeviceRequest firstAvailable=3:*DeviceSubRequest
resource/v1beta2.DeviceRequestAllocationResult request=1:s driver=2:s pool=3:s device=4:s adminAccess=5:b tolerations=6:*DeviceToleration bindingConditions=7:*s~34- bindingFailureConditions=8:*s~34- shareID=9:s~34- consumedCapacity=10:%@quantity~34- skipNodeOperations=11:*s~37- consumedCounters=12:*CounterSetConsumption~38-
resource/v1beta2.DeviceSelector cel=1:CELDeviceSelector
resource/v1beta2.DeviceSubRequest name=1:s deviceClassName=2:s selectors=3:*DeviceSelector allocationMode=4:s? count=5:l? tolerations=6:*DeviceToleration capacity=7:CapacityRequirements~34- derivedAttributes=8:*DeviceDerivedAttribute~37-
resource/v1beta2.DeviceTaint key=1:s value=2:s? effect=3:s timeAdded=4:@time
resource/v1beta2.DeviceTaintRule metadata=1:meta/v1.ObjectMeta spec=2:DeviceTaintRuleSpec status=3:DeviceTaintRuleStatus
resource/v1beta2.DeviceTaintRuleSpec deviceSelector=1:DeviceTaintSelector taint=2:DeviceTaint
resource/v1beta2.DeviceTaintRuleStatus conditions=1:*meta/v1.Condition
resource/v1beta2.DeviceTaintSelector driver=2:s pool=3:s device=4:s all=6:b~38-
resource/v1beta2.DeviceToleration key=1:s? operator=2:s? value=3:s? effect=4:s? tolerationSeconds=5:l
resource/v1beta2.ExactDeviceRequest deviceClassName=1:s selectors=2:*DeviceSelector allocationMode=3:s? count=4:l? adminAccess=5:b tolerations=6:*DeviceToleration capacity=7:CapacityRequirements~34- derivedAttributes=8:*DeviceDerivedAttribute~37-
resource/v1beta2.ExtendedResourceRequest capacity=1:CapacityRequirements
resource/v1beta2.NetworkDeviceData interfaceName=1:s? ips=2:*s hardwareAddress=3:s?
resource/v1beta2.NodeAllocatableMapping capacityKey=1:s capacityMultiplier=2:@quantity deviceMultiplier=3:@quantity
resource/v1beta2.NodeAllocatableOverhead perPod=1:@quantity perContainer=2:@quantity
resource/v1beta2.NodeAllocatableResource mapping=3:NodeAllocatableMapping overhead=4:NodeAllocatableOverhead
resource/v1beta2.NodeAllocatableResourceMapping capacityKey=1:s allocationMultiplier=2:@quantity
resource/v1beta2.OpaqueDeviceConfiguration driver=1:s parameters=2:@json
resource/v1beta2.ResourceClaim metadata=1:meta/v1.ObjectMeta spec=2:ResourceClaimSpec status=3:ResourceClaimStatus
resource/v1beta2.ResourceClaimConsumerReference apiGroup=1:s? resource=3:s name=4:s uid=5:s
resource/v1beta2.ResourceClaimSpec devices=1:DeviceClaim
resource/v1beta2.ResourceClaimStatus allocation=1:AllocationResult reservedFor=2:*ResourceClaimConsumerReference devices=4:*AllocatedDeviceStatus
resource/v1beta2.ResourceClaimTemplate metadata=1:meta/v1.ObjectMeta spec=2:ResourceClaimTemplateSpec
resource/v1beta2.ResourceClaimTemplateSpec metadata=1:meta/v1.ObjectMeta spec=2:ResourceClaimSpec
resource/v1beta2.ResourcePool name=1:s generation=2:l resourceSliceCount=3:l
resource/v1beta2.ResourceSlice metadata=1:meta/v1.ObjectMeta spec=2:ResourceSliceSpec
resource/v1beta2.ResourceSliceSpec driver=1:s pool=2:ResourcePool nodeName=3:s nodeSelector=4:core/v1.NodeSelector allNodes=5:b devices=6:*Device perDeviceNodeSelection=7:b sharedCounters=8:*CounterSet partitionTypeAttribute=9:s~37- skipNodeOperations=10:*s~37-
scheduling/v1.PriorityClass metadata=1:meta/v1.ObjectMeta value=2:i globalDefault=3:b? description=4:s? preemptionPolicy=5:s
scheduling/v1.WorkloadPodGroupAllDisruptionMode
scheduling/v1.WorkloadPodGroupBasicSchedulingPolicy
scheduling/v1.WorkloadPodGroupDisruptionMode single=1:WorkloadPodGroupSingleDisruptionMode all=2:WorkloadPodGroupAllDisruptionMode
scheduling/v1.WorkloadPodGroupGangSchedulingPolicy minCount=1:i
scheduling/v1.WorkloadPodGroupResourceClaim name=1:s resourceClaimName=2:s resourceClaimTemplateName=3:s
scheduling/v1.WorkloadPodGroupSchedulingConstraints topology=1:*WorkloadTopologyConstraint
scheduling/v1.WorkloadPodGroupSchedulingPolicy basic=1:WorkloadPodGroupBasicSchedulingPolicy gang=2:WorkloadPodGroupGangSchedulingPolicy
scheduling/v1.WorkloadPodGroupSingleDisruptionMode
scheduling/v1.WorkloadTopologyConstraint key=1:s
scheduling/v1alpha1.BasicSchedulingPolicy
scheduling/v1alpha1.GangSchedulingPolicy minCount=1:i
scheduling/v1alpha1.PodGroup name=1:s policy=3:PodGroupPolicy
scheduling/v1alpha1.PodGroupPolicy basic=2:BasicSchedulingPolicy gang=3:GangSchedulingPolicy
scheduling/v1alpha1.PriorityClass metadata=1:meta/v1.ObjectMeta value=2:i globalDefault=3:b? description=4:s? preemptionPolicy=5:s
scheduling/v1alpha1.TypedLocalObjectReference apiGroup=1:s? kind=2:s name=3:s
scheduling/v1alpha1.Workload metadata=1:meta/v1.ObjectMeta spec=2:WorkloadSpec
scheduling/v1alpha1.WorkloadSpec controllerRef=1:TypedLocalObjectReference podGroups=2:*PodGroup
scheduling/v1alpha2.BasicSchedulingPolicy
scheduling/v1alpha2.GangSchedulingPolicy minCount=1:i
scheduling/v1alpha2.PodGroup metadata=1:meta/v1.ObjectMeta spec=2:PodGroupSpec status=3:PodGroupStatus
scheduling/v1alpha2.PodGroupResourceClaim name=1:s resourceClaimName=2:s resourceClaimTemplateName=3:s
scheduling/v1alpha2.PodGroupResourceClaimStatus name=1:s resourceClaimName=2:s
scheduling/v1alpha2.PodGroupSchedulingConstraints topology=1:*TopologyConstraint
scheduling/v1alpha2.PodGroupSchedulingPolicy basic=1:BasicSchedulingPolicy gang=2:GangSchedulingPolicy
scheduling/v1alpha2.PodGroupSpec podGroupTemplateRef=1:PodGroupTemplateReference schedulingPolicy=2:PodGroupSchedulingPolicy schedulingConstraints=3:PodGroupSchedulingConstraints resourceClaims=4:*PodGroupResourceClaim disruptionMode=5:s priorityClassName=6:s? priority=7:i
scheduling/v1alpha2.PodGroupStatus conditions=1:*meta/v1.Condition resourceClaimStatuses=2:*PodGroupResourceClaimStatus
scheduling/v1alpha2.PodGroupTemplate name=1:s schedulingPolicy=2:PodGroupSchedulingPolicy schedulingConstraints=3:PodGroupSchedulingConstraints resourceClaims=4:*PodGroupResourceClaim disruptionMode=5:s priorityClassName=6:s? priority=7:i
scheduling/v1alpha2.PodGroupTemplateReference workload=1:WorkloadPodGroupTemplateReference
scheduling/v1alpha2.TopologyConstraint key=1:s
scheduling/v1alpha2.TypedLocalObjectReference apiGroup=1:s? kind=2:s name=3:s
scheduling/v1alpha2.Workload metadata=1:meta/v1.ObjectMeta spec=2:WorkloadSpec
scheduling/v1alpha2.WorkloadPodGroupTemplateReference workloadName=1:s podGroupTemplateName=2:s
scheduling/v1alpha2.WorkloadSpec controllerRef=1:TypedLocalObjectReference podGroupTemplates=2:*PodGroupTemplate
scheduling/v1alpha3.AllCompositeDisruptionMode
scheduling/v1alpha3.AllDisruptionMode
scheduling/v1alpha3.BasicSchedulingPolicy
scheduling/v1alpha3.CompositeBasicSchedulingPolicy
scheduling/v1alpha3.CompositeDisruptionMode single=1:SingleCompositeDisruptionMode all=2:AllCompositeDisruptionMode
scheduling/v1alpha3.CompositeGangSchedulingPolicy minGroupCount=1:i
scheduling/v1alpha3.CompositePodGroup metadata=1:meta/v1.ObjectMeta spec=2:CompositePodGroupSpec status=3:CompositePodGroupStatus
scheduling/v1alpha3.CompositePodGroupSchedulingConstraints topology=1:*TopologyConstraint
scheduling/v1alpha3.CompositePodGroupSchedulingPolicy basic=1:CompositeBasicSchedulingPolicy gang=2:CompositeGangSchedulingPolicy
scheduling/v1alpha3.CompositePodGroupSpec parentCompositePodGroupName=1:s workloadRef=2:WorkloadReference schedulingPolicy=3:CompositePodGroupSchedulingPolicy schedulingConstraints=4:CompositePodGroupSchedulingConstraints disruptionMode=5:CompositeDisruptionMode priorityClassName=6:s? priority=7:i preemptionPolicy=8:s
scheduling/v1alpha3.CompositePodGroupStatus conditions=1:*meta/v1.Condition
scheduling/v1alpha3.CompositePodGroupTemplate name=1:s schedulingPolicy=2:CompositePodGroupSchedulingPolicy schedulingConstraints=3:CompositePodGroupSchedulingConstraints disruptionMode=4:CompositeDisruptionMode priorityClassName=5:s? priority=6:i preemptionPolicy=7:s podGroupTemplates=8:*PodGroupTemplate compositePodGroupTemplates=9:*CompositePodGroupTemplate
scheduling/v1alpha3.DisruptionMode single=1:SingleDisruptionMode all=2:AllDisruptionMode
scheduling/v1alpha3.GangSchedulingPolicy minCount=1:i
scheduling/v1alpha3.PodGroup metadata=1:meta/v1.ObjectMeta spec=2:PodGroupSpec status=3:PodGroupStatus
scheduling/v1alpha3.PodGroupResourceClaim name=1:s resourceClaimName=2:s resourceClaimTemplateName=3:s
scheduling/v1alpha3.PodGroupResourceClaimStatus name=1:s resourceClaimName=2:s
scheduling/v1alpha3.PodGroupSchedulingConstraints topology=1:*TopologyConstraint
scheduling/v1alpha3.PodGroupSchedulingPolicy basic=1:BasicSchedulingPolicy gang=2:GangSchedulingPolicy
scheduling/v1alpha3.PodGroupSpec parentCompositePodGroupName=1:s workloadRef=2:WorkloadReference schedulingPolicy=3:PodGroupSchedulingPolicy schedulingConstraints=4:PodGroupSchedulingConstraints resourceClaims=5:*PodGroupResourceClaim disruptionMode=6:DisruptionMode priorityClassName=7:s? priority=8:i preemptionPolicy=9:s
scheduling/v1alpha3.PodGroupStatus conditions=1:*meta/v1.Condition resourceClaimStatuses=2:*PodGroupResourceClaimStatus
scheduling/v1alpha3.PodGroupTemplate name=1:s schedulingPolicy=2:PodGroupSchedulingPolicy schedulingConstraints=3:PodGroupSchedulingConstraints resourceClaims=4:*PodGroupResourceClaim disruptionMode=5:DisruptionMode priorityClassName=6:s? priority=7:i preemptionPolicy=8:s
scheduling/v1alpha3.SingleCompositeDisruptionMode
scheduling/v1alpha3.SingleDisruptionMode
scheduling/v1alpha3.TopologyConstraint key=1:s
scheduling/v1alpha3.TypedLocalObjectReference apiGroup=1:s? kind=2:s name=3:s
scheduling/v1alpha3.Workload metadata=1:meta/v1.ObjectMeta spec=2:WorkloadSpec
scheduling/v1alpha3.WorkloadReference workloadName=1:s templateName=2:s
scheduling/v1alpha3.WorkloadSpec controllerRef=1:TypedLocalObjectReference podGroupTemplates=2:*PodGroupTemplate compositePodGroupTemplates=3:*CompositePodGroupTemplate
scheduling/v1beta1.AllCompositeDisruptionMode
scheduling/v1beta1.AllDisruptionMode
scheduling/v1beta1.BasicSchedulingPolicy
scheduling/v1beta1.CompositeBasicSchedulingPolicy
scheduling/v1beta1.CompositeDisruptionMode single=1:SingleCompositeDisruptionMode all=2:AllCompositeDisruptionMode
scheduling/v1beta1.CompositeGangSchedulingPolicy minGroupCount=1:i
scheduling/v1beta1.CompositePodGroup metadata=1:meta/v1.ObjectMeta spec=2:CompositePodGroupSpec status=3:CompositePodGroupStatus
scheduling/v1beta1.CompositePodGroupSchedulingConstraints topology=1:*TopologyConstraint
scheduling/v1beta1.CompositePodGroupSchedulingPolicy basic=1:CompositeBasicSchedulingPolicy gang=2:CompositeGangSchedulingPolicy
scheduling/v1beta1.CompositePodGroupSpec parentCompositePodGroupName=1:s workloadRef=2:WorkloadReference schedulingPolicy=3:CompositePodGroupSchedulingPolicy schedulingConstraints=4:CompositePodGroupSchedulingConstraints disruptionMode=5:CompositeDisruptionMode priorityClassName=6:s? priority=7:i preemptionPolicy=8:s
scheduling/v1beta1.CompositePodGroupStatus conditions=1:*meta/v1.Condition
scheduling/v1beta1.CompositePodGroupTemplate name=1:s schedulingPolicy=2:CompositePodGroupSchedulingPolicy schedulingConstraints=3:CompositePodGroupSchedulingConstraints disruptionMode=4:CompositeDisruptionMode priorityClassName=5:s? priority=6:i preemptionPolicy=7:s podGroupTemplates=8:*PodGroupTemplate compositePodGroupTemplates=9:*CompositePodGroupTemplate
scheduling/v1beta1.DisruptionMode single=1:SingleDisruptionMode all=2:AllDisruptionMode
scheduling/v1beta1.GangSchedulingPolicy minCount=1:i
scheduling/v1beta1.PodGroup metadata=1:meta/v1.ObjectMeta spec=2:PodGroupSpec status=3:PodGroupStatus
scheduling/v1beta1.PodGroupResourceClaim name=1:s resourceClaimName=2:s resourceClaimTemplateName=3:s
scheduling/v1beta1.PodGroupResourceClaimStatus name=1:s resourceClaimName=2:s
scheduling/v1beta1.PodGroupSchedulingConstraints topology=1:*TopologyConstraint
scheduling/v1beta1.PodGroupSchedulingPolicy basic=1:BasicSchedulingPolicy gang=2:GangSchedulingPolicy
scheduling/v1beta1.PodGroupSpec parentCompositePodGroupName=1:s workloadRef=2:WorkloadReference schedulingPolicy=3:PodGroupSchedulingPolicy schedulingConstraints=4:PodGroupSchedulingConstraints resourceClaims=5:*PodGroupResourceClaim disruptionMode=6:DisruptionMode priorityClassName=7:s? priority=8:i preemptionPolicy=9:s
scheduling/v1beta1.PodGroupStatus conditions=1:*meta/v1.Condition resourceClaimStatuses=2:*PodGroupResourceClaimStatus
scheduling/v1beta1.PodGroupTemplate name=1:s schedulingPolicy=2:PodGroupSchedulingPolicy schedulingConstraints=3:PodGroupSchedulingConstraints resourceClaims=4:*PodGroupResourceClaim disruptionMode=5:DisruptionMode priorityClassName=6:s? priority=7:i preemptionPolicy=8:s
scheduling/v1beta1.PriorityClass metadata=1:meta/v1.ObjectMeta value=2:i globalDefault=3:b? description=4:s? preemptionPolicy=5:s
scheduling/v1beta1.SingleCompositeDisruptionMode
scheduling/v1beta1.SingleDisruptionMode
scheduling/v1beta1.TopologyConstraint key=1:s
scheduling/v1beta1.TypedLocalObjectReference apiGroup=1:s? kind=2:s name=3:s
scheduling/v1beta1.Workload metadata=1:meta/v1.ObjectMeta spec=2:WorkloadSpec
scheduling/v1beta1.WorkloadReference workloadName=1:s templateName=2:s
scheduling/v1beta1.WorkloadSpec controllerRef=1:TypedLocalObjectReference podGroupTemplates=2:*PodGroupTemplate compositePodGroupTemplates=3:*CompositePodGroupTemplate
settings/v1alpha1.PodPreset metadata=1:meta/v1.ObjectMeta spec=2:PodPresetSpec
settings/v1alpha1.PodPresetSpec selector=1:meta/v1.LabelSelector env=2:*core/v1.EnvVar envFrom=3:*core/v1.EnvFromSource volumes=4:*core/v1.Volume volumeMounts=5:*core/v1.VolumeMount
storage/v1.CSIDriver metadata=1:meta/v1.ObjectMeta spec=2:CSIDriverSpec
storage/v1.CSIDriverSpec attachRequired=1:b podInfoOnMount=2:b volumeLifecycleModes=3:*s storageCapacity=4:b~19- fsGroupPolicy=5:s~19- tokenRequests=6:*TokenRequest~20- requiresRepublish=7:b~20- seLinuxMount=8:b~25- nodeAllocatableUpdatePeriodSeconds=9:l~33- serviceAccountTokenInSecrets=10:b~35- preventPodSchedulingIfMissing=11:b~36-
storage/v1.CSINode metadata=1:meta/v1.ObjectMeta spec=2:CSINodeSpec status=3:CSINodeStatus~37-
storage/v1.CSINodeDriver name=1:s nodeID=2:s topologyKeys=3:*s allocatable=4:VolumeNodeResources
storage/v1.CSINodeDriverRegistration name=1:s nodeID=2:s
storage/v1.CSINodeSpec drivers=1:*CSINodeDriver driverRegistrations=2:*CSINodeDriverRegistration~38-
storage/v1.CSINodeStatus storageHealth=1:*StorageHealth
storage/v1.CSIStorageCapacity metadata=1:meta/v1.ObjectMeta nodeTopology=2:meta/v1.LabelSelector storageClassName=3:s capacity=4:@quantity maximumVolumeSize=5:@quantity
storage/v1.StorageClass metadata=1:meta/v1.ObjectMeta provisioner=2:s parameters=3:%s reclaimPolicy=4:s mountOptions=5:*s allowVolumeExpansion=6:b volumeBindingMode=7:s allowedTopologies=8:*core/v1.TopologySelectorTerm
storage/v1.StorageHealth name=1:s healthConditions=2:*StorageHealthCondition
storage/v1.StorageHealthCondition status=1:s reason=2:s message=3:s? accessMode=4:s volumeMode=5:s lastTransitionTime=6:@time
storage/v1.TokenRequest audience=1:s expirationSeconds=2:l
storage/v1.VolumeAttachment metadata=1:meta/v1.ObjectMeta spec=2:VolumeAttachmentSpec status=3:VolumeAttachmentStatus
storage/v1.VolumeAttachmentSource persistentVolumeName=1:s inlineVolumeSpec=2:core/v1.PersistentVolumeSpec
storage/v1.VolumeAttachmentSpec attacher=1:s source=2:VolumeAttachmentSource nodeName=3:s
storage/v1.VolumeAttachmentStatus attached=1:b attachmentMetadata=2:%s attachError=3:VolumeError detachError=4:VolumeError
storage/v1.VolumeAttributesClass metadata=1:meta/v1.ObjectMeta driverName=2:s parameters=3:%s
storage/v1.VolumeError time=1:@time message=2:s? errorCode=3:i~33-
storage/v1.VolumeNodeResources count=1:i
storage/v1alpha1.CSIStorageCapacity metadata=1:meta/v1.ObjectMeta nodeTopology=2:meta/v1.LabelSelector storageClassName=3:s capacity=4:@quantity maximumVolumeSize=5:@quantity~21-
storage/v1alpha1.VolumeAttachment metadata=1:meta/v1.ObjectMeta spec=2:VolumeAttachmentSpec status=3:VolumeAttachmentStatus
storage/v1alpha1.VolumeAttachmentSource persistentVolumeName=1:s inlineVolumeSpec=2:core/v1.PersistentVolumeSpec
storage/v1alpha1.VolumeAttachmentSpec attacher=1:s source=2:VolumeAttachmentSource nodeName=3:s
storage/v1alpha1.VolumeAttachmentStatus attached=1:b attachmentMetadata=2:%s attachError=3:VolumeError detachError=4:VolumeError
storage/v1alpha1.VolumeAttributesClass metadata=1:meta/v1.ObjectMeta driverName=2:s parameters=3:%s
storage/v1alpha1.VolumeError time=1:@time message=2:s? errorCode=3:i~33-
storage/v1beta1.CSIDriver metadata=1:meta/v1.ObjectMeta spec=2:CSIDriverSpec
storage/v1beta1.CSIDriverSpec attachRequired=1:b podInfoOnMount=2:b volumeLifecycleModes=3:*s storageCapacity=4:b~19- fsGroupPolicy=5:s~19- tokenRequests=6:*TokenRequest~20- requiresRepublish=7:b~20- seLinuxMount=8:b~25- nodeAllocatableUpdatePeriodSeconds=9:l~33- serviceAccountTokenInSecrets=10:b~35- preventPodSchedulingIfMissing=11:b~36-
storage/v1beta1.CSINode metadata=1:meta/v1.ObjectMeta spec=2:CSINodeSpec status=3:CSINodeStatus~37-
storage/v1beta1.CSINodeDriver name=1:s nodeID=2:s topologyKeys=3:*s allocatable=4:VolumeNodeResources
storage/v1beta1.CSINodeDriverRegistration name=1:s nodeID=2:s
storage/v1beta1.CSINodeSpec drivers=1:*CSINodeDriver driverRegistrations=2:*CSINodeDriverRegistration~38-
storage/v1beta1.CSINodeStatus storageHealth=1:*StorageHealth
storage/v1beta1.CSIStorageCapacity metadata=1:meta/v1.ObjectMeta nodeTopology=2:meta/v1.LabelSelector storageClassName=3:s capacity=4:@quantity maximumVolumeSize=5:@quantity
storage/v1beta1.StorageClass metadata=1:meta/v1.ObjectMeta provisioner=2:s parameters=3:%s reclaimPolicy=4:s mountOptions=5:*s allowVolumeExpansion=6:b volumeBindingMode=7:s allowedTopologies=8:*core/v1.TopologySelectorTerm
storage/v1beta1.StorageHealth name=1:s healthConditions=2:*StorageHealthCondition
storage/v1beta1.StorageHealthCondition status=1:s reason=2:s message=3:s? accessMode=4:s volumeMode=5:s lastTransitionTime=6:@time
storage/v1beta1.TokenRequest audience=1:s expirationSeconds=2:l
storage/v1beta1.VolumeAttachment metadata=1:meta/v1.ObjectMeta spec=2:VolumeAttachmentSpec status=3:VolumeAttachmentStatus
storage/v1beta1.VolumeAttachmentSource persistentVolumeName=1:s inlineVolumeSpec=2:core/v1.PersistentVolumeSpec
storage/v1beta1.VolumeAttachmentSpec attacher=1:s source=2:VolumeAttachmentSource nodeName=3:s
storage/v1beta1.VolumeAttachmentStatus attached=1:b attachmentMetadata=2:%s attachError=3:VolumeError detachError=4:VolumeError
storage/v1beta1.VolumeAttributesClass metadata=1:meta/v1.ObjectMeta driverName=2:s parameters=3:%s
storage/v1beta1.VolumeError time=1:@time message=2:s? errorCode=3:i~33-
storage/v1beta1.VolumeNodeResources count=1:i
storagemigration/v1.StorageVersionMigration metadata=1:meta/v1.ObjectMeta spec=2:StorageVersionMigrationSpec status=3:StorageVersionMigrationStatus
storagemigration/v1.StorageVersionMigrationSpec resource=1:meta/v1.GroupResource
storagemigration/v1.StorageVersionMigrationStatus conditions=1:*meta/v1.Condition resourceVersion=2:s?
storagemigration/v1alpha1.GroupVersionResource group=1:s? version=2:s? resource=3:s?
storagemigration/v1alpha1.MigrationCondition type=1:s status=2:s lastUpdateTime=3:@time reason=4:s? message=5:s?
storagemigration/v1alpha1.StorageVersionMigration metadata=1:meta/v1.ObjectMeta spec=2:StorageVersionMigrationSpec status=3:StorageVersionMigrationStatus
storagemigration/v1alpha1.StorageVersionMigrationSpec resource=1:GroupVersionResource continueToken=2:s?
storagemigration/v1alpha1.StorageVersionMigrationStatus conditions=1:*MigrationCondition resourceVersion=2:s?
storagemigration/v1beta1.StorageVersionMigration metadata=1:meta/v1.ObjectMeta spec=2:StorageVersionMigrationSpec status=3:StorageVersionMigrationStatus
storagemigration/v1beta1.StorageVersionMigrationSpec resource=1:meta/v1.GroupResource
storagemigration/v1beta1.StorageVersionMigrationStatus conditions=1:*meta/v1.Condition resourceVersion=2:s?
`;
