package apiserver

import (
	"fmt"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/util/validation"
	"k8s.io/apimachinery/pkg/util/validation/field"
)

// The tables in this file record how Kubernetes 1.30 to 1.36 differ from the version that is linked into this
// program, so that ValidateOlder can answer for an older cluster. Versions are minor versions: 33 means 1.33.
// The tests in test/envtest/objects compare the tables with real API servers.

// fieldHistory records which versions of Kubernetes support a field. The zero value means all versions.
type fieldHistory struct {
	// declared is the first version whose API has the field.
	declared int
	// enabled is the first version whose default feature gates keep the field. Earlier versions drop it.
	// It can stay zero if the linked version drops the field too.
	enabled int
	// removed is the first version whose API no longer has the field. Such fields never left their alpha stage.
	removed int
	// noOpValue is a value that means the same as an absent field, so that dropping it does no harm. It may be nil.
	noOpValue any
}

// fieldHistories returns the fields that some versions do not support, keyed by "GoType.jsonName".
func fieldHistories() map[string]fieldHistory {
	return map[string]fieldHistory{
		"CSIDriverSpec.nodeAllocatableUpdatePeriodSeconds":    {declared: 33, enabled: 35},
		"CSIDriverSpec.preventPodSchedulingIfMissing":         {declared: 36, enabled: 37, noOpValue: false},
		"CSIDriverSpec.serviceAccountTokenInSecrets":          {declared: 35},
		"ClusterTrustBundleProjection.user":                   {declared: 37},
		"ConfigMapVolumeSource.defaultUser":                   {declared: 37},
		"Container.resizePolicy":                              {enabled: 33},
		"Container.restartPolicyRules":                        {declared: 34, enabled: 35},
		"CustomResourceDefinitionVersion.selectableFields":    {enabled: 31},
		"DownwardAPIVolumeFile.user":                          {declared: 37},
		"DownwardAPIVolumeSource.defaultUser":                 {declared: 37},
		"EmptyDirVolumeSource.mode":                           {declared: 37},
		"EndpointHints.forNodes":                              {declared: 33, enabled: 34},
		"EnvVarSource.fileKeyRef":                             {declared: 34, enabled: 35},
		"EphemeralContainer.restartPolicyRules":               {declared: 34, enabled: 35},
		"GRPCAction.mode":                                     {declared: 37},
		"HPAScalingRules.tolerance":                           {declared: 33, enabled: 35},
		"HTTPGetAction.protocol":                              {declared: 37},
		"JobSpec.managedBy":                                   {enabled: 32},
		"JobSpec.scheduling":                                  {declared: 37},
		"JobSpec.successPolicy":                               {enabled: 31},
		"KeyToPath.user":                                      {declared: 37},
		"LeaseSpec.preferredHolder":                           {declared: 31},
		"LeaseSpec.strategy":                                  {declared: 31},
		"Lifecycle.stopSignal":                                {declared: 33},
		"PersistentVolumeClaimSpec.volumeAttributesClassName": {enabled: 34},
		"PersistentVolumeSpec.volumeAttributesClassName":      {enabled: 34},
		"PodAffinityTerm.matchLabelKeys":                      {enabled: 31},
		"PodAffinityTerm.mismatchLabelKeys":                   {enabled: 31},
		"PodCertificateProjection.user":                       {declared: 37},
		"PodCertificateProjection.userAnnotations":            {declared: 35},
		"PodResourceClaim.resourceClaimName":                  {declared: 31},
		"PodResourceClaim.resourceClaimTemplateName":          {declared: 31},
		"PodResourceClaim.source":                             {removed: 31},
		"PodSecurityContext.seLinuxChangePolicy":              {declared: 32, enabled: 33},
		"PodSecurityContext.supplementalGroupsPolicy":         {declared: 31, enabled: 33, noOpValue: "Merge"},
		"PodSpec.evictionResponders":                          {declared: 37},
		"PodSpec.hostUsers":                                   {enabled: 33, noOpValue: true},
		"PodSpec.hostnameOverride":                            {declared: 34, enabled: 35},
		"PodSpec.resourceClaims":                              {enabled: 34},
		"PodSpec.resources":                                   {declared: 32, enabled: 34},
		"PodSpec.schedulingGroup":                             {declared: 36},
		"PodSpec.workloadRef":                                 {declared: 35, removed: 36},
		"ProjectedVolumeSource.defaultUser":                   {declared: 37},
		"ResourceClaim.request":                               {declared: 31},
		"ResourceRequirements.claims":                         {enabled: 34},
		"RollingUpdateStatefulSetStrategy.maxUnavailable":     {enabled: 37, noOpValue: int64(1)},
		"SecretVolumeSource.defaultUser":                      {declared: 37},
		"SecurityContext.procMount":                           {enabled: 33, noOpValue: "Default"},
		"ServiceAccountTokenProjection.user":                  {declared: 37},
		"ServiceSpec.trafficDistribution":                     {enabled: 31},
		"Volume.image":                                        {declared: 31, enabled: 35},
		"VolumeMount.bindMountOptions":                        {declared: 37},
		"VolumeMount.recursiveReadOnly":                       {enabled: 31, noOpValue: "Disabled"},
		"VolumeProjection.clusterTrustBundle":                 {enabled: 37},
		"VolumeProjection.podCertificate":                     {declared: 34, enabled: 37},
	}
}

// historyOf looks up a field's history, and handles the one case that depends on the field's value.
func (w *olderVersionWalker) historyOf(fieldID string, value any, path []string) fieldHistory {
	// Kubernetes 1.34 drops the container restart policies that earlier versions refuse.
	if fieldID == "Container.restartPolicy" && w.minor == 34 {
		policy := ruleInput{value: fmt.Sprint(value), path: path}
		if isNonSidecarRestartPolicy(policy) {
			return fieldHistory{enabled: 35}
		}
	}
	return w.histories[fieldID]
}

// relaxedRule is a validation rule that older versions enforce and the linked version does not.
type relaxedRule struct {
	// relaxedIn is the first version without the rule.
	relaxedIn int
	// reach says which clusters of an older version enforce the rule. The default is all of them.
	reach Reach
	// refuses reports whether a value violates the rule.
	refuses func(ruleInput) bool
	// detail is the error text, to which " before Kubernetes 1.N" is appended.
	detail string
}

// ruleInput is the field that a relaxedRule checks.
type ruleInput struct {
	// value is the field's value as text. For a list, it is one item.
	value string
	// parent is the map that contains the field.
	parent map[string]any
	// path leads from the object's root to the value.
	path []string
}

// relaxedRules returns the rules keyed by "GoType.jsonName". A rule for metadata.name is keyed by the object's kind.
func relaxedRules() map[string]relaxedRule {
	envVarName := relaxedRule{
		relaxedIn: 32,
		refuses:   failsValidation(validation.IsEnvVarName),
		detail:    "must consist of letters, digits, '_', '-' and '.', and must not start with a digit",
	}
	serviceName := relaxedRule{
		relaxedIn: 36,
		refuses:   failsValidation(validation.IsDNS1035Label),
		detail:    "must be a DNS label that starts with a letter",
	}
	quotaScope := relaxedRule{relaxedIn: 33, refuses: isOneOf("VolumeAttributesClass"), detail: "is not a scope"}

	return map[string]relaxedRule{
		"EnvFromSource.prefix":       envVarName,
		"EnvVar.name":                envVarName,
		"IngressServiceBackend.name": serviceName,
		"Service":                    serviceName,

		"ResourceQuotaSpec.scopes":                    quotaScope,
		"ScopedResourceSelectorRequirement.scopeName": quotaScope,

		"Container.restartPolicy": {
			relaxedIn: 34,
			refuses:   isNonSidecarRestartPolicy,
			detail:    "may only be Always, and only in an init container",
		},
		"PodDNSConfig.searches": {
			relaxedIn: 33,
			refuses:   isInvalidSearchDomain,
			detail:    "must be a DNS subdomain without '_'",
		},
		"PodSecurityContext.seLinuxChangePolicy": {
			relaxedIn: 37,
			refuses:   isOneOf("MountOption"),
			detail:    "must be Recursive",
		},
		"ServiceSpec.type": {
			relaxedIn: 33,
			refuses:   exposesKubeletPort,
			detail:    "may not expose port 10250, which the kubelet uses,",
		},
		"TopologySpreadConstraint.matchLabelKeys": {
			relaxedIn: 34,
			refuses:   isKeyOfLabelSelector,
			detail:    "may not also be a key of labelSelector",
		},
		"ServiceSpec.trafficDistribution": {
			relaxedIn: 34,
			refuses:   isOneOf("PreferSameZone", "PreferSameNode"),
			detail:    "must be PreferClose",
		},
		"SleepAction.seconds": {relaxedIn: 33, refuses: isOneOf("0"), detail: "must be greater than 0"},
		// Some clusters enable the feature gate HPAScaleToZero, which was alpha from 1.16 on.
		"HorizontalPodAutoscalerSpec.minReplicas": {
			relaxedIn: 37,
			reach:     ByConfiguration,
			refuses:   isOneOf("0"),
			detail:    "must be at least 1",
		},
	}
}

// failsValidation returns a predicate for the non-empty values that a Kubernetes name validator rejects.
func failsValidation(validate func(string) []string) func(ruleInput) bool {
	return func(input ruleInput) bool { return input.value != "" && len(validate(input.value)) > 0 }
}

func isOneOf(refused ...string) func(ruleInput) bool {
	return func(input ruleInput) bool { return slices.Contains(refused, input.value) }
}

func isInvalidSearchDomain(input ruleInput) bool {
	domain := strings.TrimSuffix(input.value, ".")
	return len(validation.IsDNS1123Subdomain(domain)) > 0
}

func isNonSidecarRestartPolicy(input ruleInput) bool {
	return input.value != "Always" || !slices.Contains(input.path, "initContainers")
}

func exposesKubeletPort(input ruleInput) bool {
	const kubeletPort = "10250"
	return input.value == "LoadBalancer" && hasItemWith(input.parent["ports"], "port", kubeletPort)
}

func isKeyOfLabelSelector(input ruleInput) bool {
	selector, _ := input.parent["labelSelector"].(map[string]any)
	labels, _ := selector["matchLabels"].(map[string]any)
	return labels[input.value] != nil || hasItemWith(selector["matchExpressions"], "key", input.value)
}

// hasItemWith reports whether a list contains a map in which the key has the given value.
func hasItemWith(list any, key, value string) bool {
	items, _ := list.([]any)
	return slices.ContainsFunc(items, func(item any) bool {
		fields, _ := item.(map[string]any)
		return fmt.Sprint(fields[key]) == value
	})
}

// isEnforcedOnlyOnPods reports whether a version stores an object despite an error. Before 1.34, most errors in a
// StatefulSet's templates appear only when its controller creates the pods and claims.
func isEnforcedOnlyOnPods(kind string, err *field.Error, minor int) bool {
	const validatesTemplatesSince = 34
	if kind != "StatefulSet" || minor >= validatesTemplatesSince {
		return false
	}

	if strings.HasPrefix(err.Field, "spec.template.spec.") {
		return err.Field != "spec.template.spec.restartPolicy"
	}
	return strings.HasPrefix(err.Field, "spec.volumeClaimTemplates")
}

// enforcedSince returns the first version that reports an error of the linked version, or zero if that is unknown.
func enforcedSince(err *field.Error) int {
	const oldestRecorded = 30

	// A rule is recognized by substrings of the error's field and detail.
	rules := []struct {
		field  string
		detail string
		since  int
	}{
		{field: "securityContext", detail: "CAP_SYS_ADMIN", since: oldestRecorded},
		{field: "spec.dataSource", detail: "RFC 1123", since: oldestRecorded},
		{field: "spec.timeZone", detail: "time", since: oldestRecorded},
		{field: "ipBlock", detail: "must be a valid CIDR", since: oldestRecorded},
		{field: "projected.sources", detail: "more than 1 volume type per source", since: oldestRecorded},
		{field: "spec.serviceName", since: 33},
		{field: "nodeAffinity.required", detail: "a valid label must be", since: 33},
		{field: "scaleTargetRef.apiVersion", since: 34},
		{field: "describedObject.apiVersion", since: 34},
	}

	for _, rule := range rules {
		if strings.Contains(err.Field, rule.field) && strings.Contains(err.Detail, rule.detail) {
			return rule.since
		}
	}
	return 0
}
