package apiserver

import (
	"fmt"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/util/validation"
	"k8s.io/apimachinery/pkg/util/validation/field"
)

// The tables of this file say how Kubernetes 1.30 to 1.36 differ from the linked version. Numbers are minor versions.
// test/envtest/objects compares them with real servers.

// fieldHistory says from when a field is declared, and from when the default feature gates keep it. Zero is always.
type fieldHistory struct {
	declared, kept int
	// removed is the version that no longer declares it. Such fields never left their alpha stage.
	removed int
	// harmless is the value that means the same as no value, if there is one.
	harmless any
}

// fieldHistories has the fields by Go type and JSON name. One that the linked version drops too needs no kept version.
func fieldHistories() map[string]fieldHistory {
	return map[string]fieldHistory{
		"CSIDriverSpec.nodeAllocatableUpdatePeriodSeconds":    {declared: 33, kept: 35},
		"CSIDriverSpec.preventPodSchedulingIfMissing":         {declared: 36, kept: 37, harmless: false},
		"CSIDriverSpec.serviceAccountTokenInSecrets":          {declared: 35},
		"ClusterTrustBundleProjection.user":                   {declared: 37},
		"ConfigMapVolumeSource.defaultUser":                   {declared: 37},
		"Container.resizePolicy":                              {kept: 33},
		"Container.restartPolicyRules":                        {declared: 34, kept: 35},
		"CustomResourceDefinitionVersion.selectableFields":    {kept: 31},
		"DownwardAPIVolumeFile.user":                          {declared: 37},
		"DownwardAPIVolumeSource.defaultUser":                 {declared: 37},
		"EmptyDirVolumeSource.mode":                           {declared: 37},
		"EndpointHints.forNodes":                              {declared: 33, kept: 34},
		"EnvVarSource.fileKeyRef":                             {declared: 34, kept: 35},
		"EphemeralContainer.restartPolicyRules":               {declared: 34, kept: 35},
		"GRPCAction.mode":                                     {declared: 37},
		"HPAScalingRules.tolerance":                           {declared: 33, kept: 35},
		"HTTPGetAction.protocol":                              {declared: 37},
		"JobSpec.managedBy":                                   {kept: 32},
		"JobSpec.scheduling":                                  {declared: 37},
		"JobSpec.successPolicy":                               {kept: 31},
		"KeyToPath.user":                                      {declared: 37},
		"LeaseSpec.preferredHolder":                           {declared: 31},
		"LeaseSpec.strategy":                                  {declared: 31},
		"Lifecycle.stopSignal":                                {declared: 33},
		"PersistentVolumeClaimSpec.volumeAttributesClassName": {kept: 34},
		"PersistentVolumeSpec.volumeAttributesClassName":      {kept: 34},
		"PodAffinityTerm.matchLabelKeys":                      {kept: 31},
		"PodAffinityTerm.mismatchLabelKeys":                   {kept: 31},
		"PodCertificateProjection.user":                       {declared: 37},
		"PodCertificateProjection.userAnnotations":            {declared: 35},
		"PodResourceClaim.resourceClaimName":                  {declared: 31},
		"PodResourceClaim.resourceClaimTemplateName":          {declared: 31},
		"PodResourceClaim.source":                             {removed: 31},
		"PodSecurityContext.seLinuxChangePolicy":              {declared: 32, kept: 33},
		"PodSecurityContext.supplementalGroupsPolicy":         {declared: 31, kept: 33, harmless: "Merge"},
		"PodSpec.evictionResponders":                          {declared: 37},
		"PodSpec.hostUsers":                                   {kept: 33, harmless: true},
		"PodSpec.hostnameOverride":                            {declared: 34, kept: 35},
		"PodSpec.resourceClaims":                              {kept: 34},
		"PodSpec.resources":                                   {declared: 32, kept: 34},
		"PodSpec.schedulingGroup":                             {declared: 36},
		"PodSpec.workloadRef":                                 {declared: 35, removed: 36},
		"ProjectedVolumeSource.defaultUser":                   {declared: 37},
		"ResourceClaim.request":                               {declared: 31},
		"ResourceRequirements.claims":                         {kept: 34},
		"RollingUpdateStatefulSetStrategy.maxUnavailable":     {kept: 37, harmless: int64(1)},
		"SecretVolumeSource.defaultUser":                      {declared: 37},
		"SecurityContext.procMount":                           {kept: 33, harmless: "Default"},
		"ServiceAccountTokenProjection.user":                  {declared: 37},
		"ServiceSpec.trafficDistribution":                     {kept: 31},
		"Volume.image":                                        {declared: 31, kept: 35},
		"VolumeMount.bindMountOptions":                        {declared: 37},
		"VolumeMount.recursiveReadOnly":                       {kept: 31, harmless: "Disabled"},
		"VolumeProjection.clusterTrustBundle":                 {kept: 37},
		"VolumeProjection.podCertificate":                     {declared: 34, kept: 37},
	}
}

// relaxedRule is one that only versions before until have.
type relaxedRule struct {
	until   int
	reach   Reach
	refuses func(ruleInput) bool
	detail  string
}

// ruleInput is a scalar, or an item of a list, with the map that has its field.
type ruleInput struct {
	value  string
	parent map[string]any
	path   []string
}

// relaxedRules has the rules by Go type and JSON name. That of an object's name stands under the kind.
func relaxedRules() map[string]relaxedRule {
	not := func(validate func(string) []string) func(ruleInput) bool {
		return func(in ruleInput) bool { return in.value != "" && len(validate(in.value)) > 0 }
	}
	oneOf := func(refused ...string) func(ruleInput) bool {
		return func(in ruleInput) bool { return slices.Contains(refused, in.value) }
	}
	notDomain := func(in ruleInput) bool {
		return len(validation.IsDNS1123Subdomain(strings.TrimSuffix(in.value, "."))) > 0
	}
	variable := relaxedRule{
		until:   32,
		refuses: not(validation.IsEnvVarName),
		detail:  "must consist of letters, digits, '_', '-' and '.', and must not start with a digit",
	}
	service := relaxedRule{
		until:   36,
		refuses: not(validation.IsDNS1035Label),
		detail:  "must be a DNS label that starts with a letter",
	}
	quotaScope := relaxedRule{until: 33, refuses: oneOf("VolumeAttributesClass"), detail: "is not a scope"}
	return map[string]relaxedRule{
		"Container.restartPolicy": {
			until:   34,
			refuses: notSidecar,
			detail:  "may only be Always, and only in an init container",
		},
		"EnvFromSource.prefix":       variable,
		"EnvVar.name":                variable,
		"IngressServiceBackend.name": service,
		"PodDNSConfig.searches": {
			until:   33,
			refuses: notDomain,
			detail:  "must be a DNS subdomain without '_'",
		},
		"PodSecurityContext.seLinuxChangePolicy": {
			until:   37,
			refuses: oneOf("MountOption"),
			detail:  "must be Recursive",
		},
		"ResourceQuotaSpec.scopes":                    quotaScope,
		"ScopedResourceSelectorRequirement.scopeName": quotaScope,
		"ServiceSpec.type": {
			until:   33,
			refuses: exposesKubelet,
			detail:  "may not expose port 10250, which the kubelet uses,",
		},
		"TopologySpreadConstraint.matchLabelKeys": {
			until:   34,
			refuses: isSelected,
			detail:  "may not also be a key of labelSelector",
		},
		"Service": service,
		"ServiceSpec.trafficDistribution": {
			until:   34,
			refuses: oneOf("PreferSameZone", "PreferSameNode"),
			detail:  "must be PreferClose",
		},
		"SleepAction.seconds": {until: 33, refuses: oneOf("0"), detail: "must be greater than 0"},
		// Clusters do enable the gate HPAScaleToZero, which was alpha from 1.16 on.
		"HorizontalPodAutoscalerSpec.minReplicas": {
			until:   37,
			reach:   ByConfiguration,
			refuses: oneOf("0"),
			detail:  "must be at least 1",
		},
	}
}

func notSidecar(in ruleInput) bool {
	return in.value != "Always" || !slices.Contains(in.path, "initContainers")
}

// historyOf returns the history of a field with a value. Kubernetes 1.34 drops the restart policies
// that earlier versions refuse.
func (w *olderWalk) historyOf(name string, value any, path []string) fieldHistory {
	if name == "Container.restartPolicy" && w.minor == 34 && notSidecar(ruleInput{
		value: fmt.Sprint(value),
		path:  path,
	}) {
		return fieldHistory{kept: 35}
	}
	return w.histories[name]
}

func exposesKubelet(in ruleInput) bool {
	return in.value == "LoadBalancer" && hasItem(in.parent["ports"], "port", "10250")
}

func isSelected(in ruleInput) bool {
	selector, _ := in.parent["labelSelector"].(map[string]any)
	labels, _ := selector["matchLabels"].(map[string]any)
	return labels[in.value] != nil || hasItem(selector["matchExpressions"], "key", in.value)
}

// hasItem reports whether a list has a map with a value.
func hasItem(list any, key, value string) bool {
	items, _ := list.([]any)
	return slices.ContainsFunc(items, func(item any) bool {
		table, _ := item.(map[string]any)
		return fmt.Sprint(table[key]) == value
	})
}

// leftToPods reports whether a version stores a StatefulSet without this rule, and enforces it only
// on its pods and claims.
func leftToPods(kind string, e *field.Error, minor int) bool {
	ofPod := strings.HasPrefix(e.Field, "spec.template.spec.") && e.Field != "spec.template.spec.restartPolicy"
	return kind == "StatefulSet" && minor < 34 && (ofPod || strings.HasPrefix(e.Field, "spec.volumeClaimTemplates"))
}

// addedIn returns the version from which on a rule of the linked version is enforced, and zero if
// the tables do not say.
func addedIn(e *field.Error) int {
	const oldest = 30
	for _, rule := range []struct {
		field, detail string
		since         int
	}{
		{"securityContext", "CAP_SYS_ADMIN", oldest},
		{"spec.dataSource", "RFC 1123", oldest},
		{"spec.timeZone", "time", oldest},
		{"ipBlock", "must be a valid CIDR", oldest},
		{"projected.sources", "more than 1 volume type per source", oldest},
		{"spec.serviceName", "", 33},
		{"nodeAffinity.required", "a valid label must be", 33},
		{"scaleTargetRef.apiVersion", "", 34},
		{"describedObject.apiVersion", "", 34},
	} {
		if strings.Contains(e.Field, rule.field) && strings.Contains(e.Detail, rule.detail) {
			return rule.since
		}
	}

	return 0
}
