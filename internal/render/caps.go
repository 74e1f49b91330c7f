package render

import (
	"crypto/sha256"
	"encoding/hex"
	"io"
	"math"
	"reflect"
	"slices"
	"strings"
	"sync"

	"helm.sh/helm/v3/pkg/chartutil"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	utilversion "k8s.io/apimachinery/pkg/util/version"
	"k8s.io/client-go/kubernetes/scheme"
)

// Capabilities are what a cluster serves, as far as a chart can ask for it.
type Capabilities struct {
	// KubeVersion is the version the API server reports, such as v1.37.2.
	KubeVersion string
	// APIVersions holds group/version and group/version/Kind entries, such as apps/v1 and apps/v1/Deployment.
	APIVersions []string
	// ClusterScoped holds the kinds that live in no namespace, as Kind.group (Namespace for the core group). Charts cannot
	// see it.
	ClusterScoped []string
}

// Namespaced reports whether objects of a kind live in a namespace. A kind nobody knows counts as one that does.
func (c Capabilities) Namespaced(gk schema.GroupKind) bool {
	return !slices.Contains(c.ClusterScoped, gk.String())
}

// Digest returns a sha256 in hexadecimal of what a chart can see. It does not depend on the order of APIVersions.
func (c Capabilities) Digest() string {
	apis := slices.Compact(slices.Sorted(slices.Values(c.APIVersions)))
	h := sha256.New()
	// A hash never fails to take bytes.
	_, _ = io.WriteString(h, c.KubeVersion+"\n"+strings.Join(apis, "\n"))
	return hex.EncodeToString(h.Sum(nil))
}

// helm returns the form the template engine wants.
func (c Capabilities) helm() (*chartutil.Capabilities, error) {
	if len(c.APIVersions) == 0 {
		return nil, &Error{Kind: Input, Text: "the APIs of the cluster are unknown"}
	}
	version, err := chartutil.ParseKubeVersion(c.KubeVersion)
	if err != nil {
		return nil, &Error{Kind: Input, Text: "the Kubernetes version " + c.KubeVersion + " is not a version such as v1.37.2", Cause: err}
	}
	if strings.HasPrefix(c.KubeVersion, "v") {
		// As Helm does against a cluster: a vendor's suffix stays visible to the chart.
		version.Version = c.KubeVersion
	}
	return &chartutil.Capabilities{
		KubeVersion: *version,
		APIVersions: c.APIVersions,
		HelmVersion: chartutil.DefaultCapabilities.HelmVersion,
	}, nil
}

// BuiltIn returns the capabilities of a plain cluster of the given version: the APIs that Kubernetes itself serves by default
// and nothing else. A version after that of the linked libraries gets theirs.
func BuiltIn(kubeVersion string) Capabilities {
	minor := math.MaxInt32
	if v, err := utilversion.ParseGeneric(kubeVersion); err == nil {
		minor = int(min(v.Minor(), math.MaxInt32))
	}
	all := builtInAPIs()
	apis := make([]string, 0, len(all))
	for _, api := range all {
		if api.gvk.Empty() || servedIn(minor, api.gvk, api.typed) {
			apis = append(apis, api.name)
		}
	}
	return Capabilities{KubeVersion: kubeVersion, APIVersions: slices.Clip(slices.Compact(apis)), ClusterScoped: builtInClusterScoped()}
}

// builtInAPI is an entry of APIVersions with a kind that brings it. One without a kind is always served.
type builtInAPI struct {
	name  string
	gvk   schema.GroupVersionKind
	typed any
}

// builtInAPIs are sorted by name. To list them takes a millisecond, and a comparison asks for each release.
var builtInAPIs = sync.OnceValue(func() []builtInAPI { //nolint:gochecknoglobals // it is a constant of the client library
	apis := []builtInAPI{
		{name: "apiextensions.k8s.io/v1"}, {name: "apiextensions.k8s.io/v1/CustomResourceDefinition"},
		{name: "apiregistration.k8s.io/v1"}, {name: "apiregistration.k8s.io/v1/APIService"},
	}
	for gvk, goType := range scheme.Scheme.AllKnownTypes() {
		if isResource(gvk) {
			version, typed := gvk.GroupVersion().String(), reflect.New(goType).Interface()
			apis = append(apis, builtInAPI{version, gvk, typed}, builtInAPI{version + "/" + gvk.Kind, gvk, typed})
		}
	}
	slices.SortFunc(apis, func(a, b builtInAPI) int { return strings.Compare(a.name, b.name) })
	return apis
})

// builtInClusterScoped lists the stable kinds of Kubernetes that live in no namespace. The client library does not tell;
// a test compares the list with a real API server.
func builtInClusterScoped() []string {
	return []string{
		"APIService.apiregistration.k8s.io", "CSIDriver.storage.k8s.io", "CSINode.storage.k8s.io", "CertificateSigningRequest.certificates.k8s.io",
		"ClusterRole.rbac.authorization.k8s.io", "ClusterRoleBinding.rbac.authorization.k8s.io",
		"ClusterTrustBundle.certificates.k8s.io", "ComponentStatus",
		"CustomResourceDefinition.apiextensions.k8s.io", "DeviceClass.resource.k8s.io", "DeviceTaintRule.resource.k8s.io", "FlowSchema.flowcontrol.apiserver.k8s.io",
		"IPAddress.networking.k8s.io", "IngressClass.networking.k8s.io", "MutatingAdmissionPolicy.admissionregistration.k8s.io",
		"MutatingAdmissionPolicyBinding.admissionregistration.k8s.io", "MutatingWebhookConfiguration.admissionregistration.k8s.io",
		"Namespace", "Node", "PersistentVolume", "PriorityClass.scheduling.k8s.io", "PriorityLevelConfiguration.flowcontrol.apiserver.k8s.io",
		"ResourceSlice.resource.k8s.io", "RuntimeClass.node.k8s.io", "SelfSubjectAccessReview.authorization.k8s.io",
		"SelfSubjectReview.authentication.k8s.io", "SelfSubjectRulesReview.authorization.k8s.io", "ServiceCIDR.networking.k8s.io",
		"StorageClass.storage.k8s.io", "StorageVersionMigration.storagemigration.k8s.io", "SubjectAccessReview.authorization.k8s.io", "TokenReview.authentication.k8s.io",
		"ValidatingAdmissionPolicy.admissionregistration.k8s.io", "ValidatingAdmissionPolicyBinding.admissionregistration.k8s.io",
		"ValidatingWebhookConfiguration.admissionregistration.k8s.io", "VolumeAttachment.storage.k8s.io", "VolumeAttributesClass.storage.k8s.io",
	}
}

// servedIn reports whether a minor version serves a kind by default, going by what its Go type says about itself.
func servedIn(minor int, gvk schema.GroupVersionKind, typed any) bool {
	const betasOffSince = 24 // Later beta APIs are off by default, unless their group had one before.
	var introduced, removed int
	if t, ok := typed.(interface{ APILifecycleIntroduced() (int, int) }); ok {
		_, introduced = t.APILifecycleIntroduced()
	}
	if t, ok := typed.(interface{ APILifecycleRemoved() (int, int) }); ok {
		_, removed = t.APILifecycleRemoved()
	}
	if strings.Contains(gvk.Version, "beta") {
		return (introduced < betasOffSince || gvk.Group == "flowcontrol.apiserver.k8s.io") && introduced <= minor && minor < removed
	}
	return introduced <= minor && !strings.Contains(gvk.Version, "alpha")
}

// isResource reports whether a type of the client library is a resource: there is a list of it, or it is a review.
func isResource(gvk schema.GroupVersionKind) bool {
	if gvk.Version == runtime.APIVersionInternal {
		return false
	}
	if strings.HasSuffix(gvk.Kind, "Review") {
		return strings.HasPrefix(gvk.Group, "auth")
	}
	return gvk.Kind != "RangeAllocation" && gvk.Kind != "APIGroup" && scheme.Scheme.Recognizes(gvk.GroupVersion().WithKind(gvk.Kind+"List"))
}
