package boundary

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/portcullis-operator/portcullis/internal/object"
)

const (
	groupEnvoy      = "gateway.envoyproxy.io"
	groupMonitoring = "monitoring.coreos.com"
)

// checkFields refuses the fields through which another controller acts with rights of its own, or outside of the
// namespace. Creating Deployments, Services and Secrets gives none of them.
func checkFields(release object.ReleaseKey, o *unstructured.Unstructured) *Refusal {
	switch o.GroupVersionKind().GroupKind() {
	case schema.GroupKind{Group: groupEnvoy, Kind: "EnvoyProxy"}:
		return checkEnvoyProxy(o)
	case schema.GroupKind{Group: groupEnvoy, Kind: "EnvoyPatchPolicy"}:
		return checkEnvoyPatchPolicy(o)
	case schema.GroupKind{Group: groupEnvoy, Kind: "EnvoyExtensionPolicy"}:
		return &Refusal{
			Field: "kind", Value: o.GetKind(),
			Text:     "an EnvoyExtensionPolicy runs code in the proxies of Envoy Gateway: have an administrator create it",
			Problem:  "an EnvoyExtensionPolicy runs code in the proxies of Envoy Gateway",
			Remedies: []string{"have an administrator create it"},
		}
	case schema.GroupKind{Group: groupMonitoring, Kind: "ServiceMonitor"}, schema.GroupKind{Group: groupMonitoring, Kind: "PodMonitor"}:
		return checkMonitor(release, o)
	case schema.GroupKind{Group: "networking.k8s.io", Kind: "Ingress"}:
		return checkIngress(o)
	case schema.GroupKind{Group: "keda.sh", Kind: "ScaledObject"}:
		return checkScaledObject(o)
	case schema.GroupKind{Group: "traefik.io", Kind: "IngressRouteTCP"}, schema.GroupKind{Group: "traefik.containo.us", Kind: "IngressRouteTCP"}:
		return checkTraefikRoute(release, o)
	case schema.GroupKind{Group: "app.k8s.io", Kind: "Application"}:
		if adopts, _, _ := unstructured.NestedBool(o.Object, "spec", "addOwnerRef"); adopts {
			return &Refusal{
				Field:    "spec.addOwnerRef",
				Text:     "spec.addOwnerRef would delete any selected object with the release: remove it",
				Problem:  "spec.addOwnerRef would delete any selected object with the release",
				Remedies: []string{"remove it"},
			}
		}
	}
	return nil
}

// allowed is what may stand in an object: each key leads to what may stand below it, and nil allows everything there.
type allowed map[string]allowed

// workload is what may be said of the Deployment or DaemonSet that Envoy Gateway makes in its own namespace: how many
// and where, never what runs in it.
func workload() allowed {
	return allowed{
		"replicas": nil, "strategy": nil,
		"container": {"resources": nil, "image": nil},
		"pod":       {"affinity": nil, "annotations": nil, "nodeSelector": nil, "tolerations": nil, "topologySpreadConstraints": nil},
	}
}

// envoyProxy is the part of an EnvoyProxy's spec that cannot put code, volumes or settings of the tenant's own into the
// namespace of Envoy Gateway.
func envoyProxy() allowed {
	return allowed{
		"logging": nil, "concurrency": nil, "routingType": nil, "mergeGateways": nil, "shutdown": nil, "filterOrder": nil,
		"ipFamily": nil, "preserveRouteOrder": nil, "telemetry": nil, "backendTLS": nil,
		"provider": {"type": nil, "kubernetes": {
			"envoyDeployment": workload(), "envoyDaemonSet": workload(),
			"envoyService": {
				"type": nil, "annotations": nil, "labels": nil, "loadBalancerClass": nil, "loadBalancerIP": nil,
				"loadBalancerSourceRanges": nil, "allocateLoadBalancerNodePorts": nil, "externalTrafficPolicy": nil,
			},
			"envoyHpa": {"minReplicas": nil, "maxReplicas": nil, "behavior": nil, "metrics": nil},
			"envoyPDB": {"minAvailable": nil, "maxUnavailable": nil}, "useListenerPortAsContainerPort": nil,
		}},
	}
}

// hintEnvoyProxy says why, and what to do instead.
const hintEnvoyProxy = "Envoy Gateway applies it in its own namespace. Have an administrator create a GatewayClass with this setting, and name it in spec.networking.gatewayClass"

// A finding has the two halves of hintEnvoyProxy on separate lines.
const (
	reasonEnvoyProxy = ", because Envoy Gateway applies it in its own namespace"
	remedyEnvoyProxy = "have an administrator create a GatewayClass with this setting, " +
		"and name it in spec.networking.gatewayClass"
)

func checkEnvoyProxy(o *unstructured.Unstructured) *Refusal {
	spec, _ := o.Object["spec"].(map[string]any)
	if field := envoyProxy().first(spec, "spec"); field != "" {
		return &Refusal{
			Field:    field,
			Text:     field + " cannot be set by a release: " + hintEnvoyProxy,
			Problem:  field + " cannot be set by a release" + reasonEnvoyProxy,
			Remedies: []string{remedyEnvoyProxy},
		}
	}
	for _, kind := range []string{"envoyDeployment", "envoyDaemonSet"} {
		field := []string{"spec", "provider", "kubernetes", kind}
		image, _, _ := unstructured.NestedString(o.Object, append(slices.Clone(field), "container", "image")...)
		if image != "" && !strings.HasPrefix(strings.TrimPrefix(image, "docker.io/"), "envoyproxy/envoy:") {
			return &Refusal{
				Field: strings.Join(field, ".") + ".container.image", Value: image,
				Text:     kind + ".container.image must be an image of docker.io/envoyproxy/envoy: " + hintEnvoyProxy,
				Problem:  kind + ".container.image must be an image of docker.io/envoyproxy/envoy" + reasonEnvoyProxy,
				Remedies: []string{remedyEnvoyProxy},
			}
		}
		annotations, _, _ := unstructured.NestedMap(o.Object, append(slices.Clone(field), "pod", "annotations")...)
		for _, key := range slices.Sorted(maps.Keys(annotations)) {
			if !strings.HasPrefix(key, "gitlab.com/") && !strings.HasPrefix(key, "prometheus.io/") {
				return &Refusal{
					Field: strings.Join(field, ".") + ".pod.annotations", Value: key,
					Text: fmt.Sprintf("%s.pod.annotations cannot contain %q, only gitlab.com/* and prometheus.io/*: %s", kind, key, hintEnvoyProxy),
					Problem: fmt.Sprintf("%s.pod.annotations cannot contain %q, only gitlab.com/* and prometheus.io/*%s",
						kind, key, reasonEnvoyProxy),
					Remedies: []string{remedyEnvoyProxy},
				}
			}
		}
	}
	return nil
}

// first returns the first field, in order, that is not allowed; empty when all are.
func (a allowed) first(tree map[string]any, at string) string {
	for _, key := range slices.Sorted(maps.Keys(tree)) {
		below, known := a[key]
		if !known {
			return at + "." + key
		}
		if child, isMap := tree[key].(map[string]any); isMap && below != nil {
			if field := below.first(child, at+"."+key); field != "" {
				return field
			}
		}
	}
	return ""
}

// checkEnvoyPatchPolicy allows the one patch that GitLab charts make: a patch of any other place could have a proxy
// read files beside it.
func checkEnvoyPatchPolicy(o *unstructured.Unstructured) *Refusal {
	patches, _, _ := unstructured.NestedSlice(o.Object, "spec", "jsonPatches")
	for i, patch := range patches {
		operation, _ := patch.(map[string]any)
		path, _, _ := unstructured.NestedString(operation, "operation", "path")
		value, _, _ := unstructured.NestedFieldNoCopy(operation, "operation", "value")
		if _, isText := value.(string); !isText || !strings.HasSuffix(path, "/path_with_escaped_slashes_action") {
			return &Refusal{
				Field: fmt.Sprintf("spec.jsonPatches[%d]", i), Value: path,
				Text:     "a release patches nothing of Envoy but path_with_escaped_slashes_action: have an administrator create the EnvoyPatchPolicy",
				Problem:  "a release patches nothing of Envoy but path_with_escaped_slashes_action",
				Remedies: []string{"have an administrator create the EnvoyPatchPolicy"},
			}
		}
	}
	return nil
}

// checkMonitor refuses to send files of Prometheus, its own token among them, to what is scraped, and to scrape elsewhere.
func checkMonitor(release object.ReleaseKey, o *unstructured.Unstructured) *Refusal {
	selector, _, _ := unstructured.NestedMap(o.Object, "spec", "namespaceSelector")
	names, _, _ := unstructured.NestedStringSlice(selector, "matchNames")
	foreign := slices.IndexFunc(names, func(name string) bool { return name != release.Namespace })
	if anywhere, _ := selector["any"].(bool); anywhere || foreign >= 0 {
		r := &Refusal{Field: "spec.namespaceSelector", Text: fmt.Sprintf("spec.namespaceSelector must select %q only", release.Namespace)}
		if foreign >= 0 {
			r.Value = names[foreign]
		}
		return r
	}
	endpoints, _, _ := unstructured.NestedSlice(o.Object, "spec", "endpoints")
	for i, endpoint := range endpoints {
		fields, _ := endpoint.(map[string]any)
		for _, path := range [][]string{{"bearerTokenFile"}, {"tlsConfig", "caFile"}, {"tlsConfig", "certFile"}, {"tlsConfig", "keyFile"}} {
			if file, _, _ := unstructured.NestedString(fields, path...); file != "" {
				field := fmt.Sprintf("spec.endpoints[%d].%s", i, strings.Join(path, "."))
				return &Refusal{
					Field: field, Value: file,
					Text:     field + " reads a file of the Prometheus server: refer to a Secret or ConfigMap instead",
					Problem:  field + " reads a file of the Prometheus server",
					Remedies: []string{"refer to a Secret or ConfigMap instead"},
				}
			}
		}
	}
	return nil
}

// checkIngress refuses to write into the configuration of an Ingress controller, which may read every Secret.
func checkIngress(o *unstructured.Unstructured) *Refusal {
	for _, key := range slices.Sorted(maps.Keys(o.GetAnnotations())) {
		if strings.HasSuffix(key, "-snippet") {
			return &Refusal{Field: "metadata.annotations", Value: key, Text: fmt.Sprintf(
				"metadata.annotations cannot contain %q: it changes the configuration of the Ingress controller, which may read all Secrets", key)}
		}
	}
	return nil
}
