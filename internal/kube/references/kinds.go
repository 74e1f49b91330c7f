package references

import (
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/portcullis-operator/portcullis/internal/deploy"
	"github.com/portcullis-operator/portcullis/internal/deploy/argocd"
	"github.com/portcullis-operator/portcullis/internal/deploy/flux"
)

// IsConfigMapOrSecret reports whether a kind is ConfigMap or Secret.
func IsConfigMapOrSecret(kind string) bool { return kind == configMap || kind == secret }

// IsCustom reports whether a kind comes from a CRD.
func IsCustom(kind schema.GroupKind) bool {
	builtIn := strings.HasSuffix(kind.Group, ".k8s.io") && kind.Group != "gateway.networking.k8s.io"
	return strings.Contains(kind.Group, ".") && !builtIn
}

// MayMakeObjects is false for the built-in kinds, and for add-ons that make no pods or Services,
// and only the Secrets that the table knows.
func MayMakeObjects(kind schema.GroupKind) bool {
	switch kind.Group {
	case "cert-manager.io",
		"external-secrets.io",
		"bitnami.com",
		"traefik.io",
		"traefik.containo.us",
		"cilium.io",
		"metallb.io",
		"kyverno.io",
		"route.openshift.io",
		"networking.istio.io",
		"security.istio.io",
		"onepassword.com",
		"secrets.hashicorp.com":
		return false
	case "monitoring.coreos.com":
		return slices.Contains([]string{"Prometheus", "PrometheusAgent", "Alertmanager", "ThanosRuler"}, kind.Kind)
	case "gateway.networking.k8s.io":
		return kind.Kind == "Gateway"
	case argocd.Group:
		return !slices.Contains(argocd.API().Kinds, kind.Kind)
	case "keda.sh":
		return kind.Kind == "ScaledJob"
	}

	return IsCustom(kind) && !flux.IsGroup(kind.Group)
}

// ComesWithCluster reports whether objects of a kind are often there before anything is applied.
func ComesWithCluster(kind string) bool {
	return slices.Contains([]string{"StorageClass", "PriorityClass", "RuntimeClass", "PersistentVolume"}, kind)
}

// IsShared reports whether objects of a kind exist to be used by many applications.
func IsShared(kind string) bool {
	return strings.HasSuffix(kind, "Class") ||
		slices.Contains(
			[]string{"Gateway", "Issuer", "ClusterIssuer", "SecretStore", "ClusterSecretStore", "ClusterRole"},
			kind,
		)
}

// FoundByLabel reports whether a sidecar or a controller collects a ConfigMap or Secret without a reference to it.
func FoundByLabel(u *unstructured.Unstructured) bool {
	for label := range u.GetLabels() {
		if strings.HasPrefix(label, "grafana_") || label == argocd.LabelSecretType {
			return true
		}
	}
	return strings.HasPrefix(u.GetName(), "argocd-")
}

// PlatformClassBindsLate reports whether k3s, EKS, GKE or AKS come with a StorageClass of that name
// that waits for the first consumer.
func PlatformClassBindsLate(name string) bool {
	return slices.Contains([]string{"local-path", "gp2", "standard-rwo", "premium-rwo", "managed-csi"}, name)
}

// NamesOtherStorage reports whether the name of a StorageClass is right although it resembles
// another one: a platform comes with it, or it differs in a word for a backend, a disk, an access
// mode or a redundancy, as ebs-sc does from efs-sc.
func NamesOtherStorage(name, other string) bool {
	const (
		ofPlatforms = "default standard standard-rwx premium-rwx managed managed-premium managed-csi-premium azurefile azurefile-csi " +
			"azurefile-premium azurefile-csi-premium hostpath do-block-storage hcloud-volumes linode-block-storage oci-bv"
		terms = "ebs efs fsx nfs zfs xfs lvm rbd smb cifs gcs oss nas san evs sfs obs cbs cfs ssd hdd sas sata nvme rwo rwx rox rwop lrs zrs grs"
	)
	if PlatformClassBindsLate(name) || slices.Contains(strings.Fields(ofPlatforms), name) {
		return true
	}

	words := NewName(name).Words
	others := NewName(other).Words
	// With another number of words, only a separator differs.
	return len(words) == len(others) && slices.ContainsFunc(words, func(word string) bool {
		return !slices.Contains(others, word) && slices.Contains(strings.Fields(terms), word)
	})
}

// confused reports whether people write one kind for the other.
func confused(a, b schema.GroupKind) bool {
	if flux.IsGroup(a.Group) || flux.IsGroup(b.Group) {
		bothApply := flux.IsOwner(deploy.Kind(a.String())) && flux.IsOwner(deploy.Kind(b.String()))
		return bothApply || a.Group == b.Group
	}
	return slices.ContainsFunc([][]string{
		{"Deployment", "StatefulSet", "DaemonSet", "Rollout"}, {configMap, secret}, {"Issuer", "ClusterIssuer"},
		{"SecretStore", "ClusterSecretStore"}, {"Role", "ClusterRole"},
	}, func(kinds []string) bool {
		return a.Kind != b.Kind && slices.Contains(kinds, a.Kind) && slices.Contains(kinds, b.Kind)
	})
}

// mayShipDefinition reports whether a chart may have the CRD of a kind: it is a chart of CRDs, it
// shares a word with the kind or its group, or it is of a product that bundles the CRDs of another
// project.
func mayShipDefinition(chart, kind Name) bool {
	_, group, _ := strings.Cut(kind.Text, ".")
	bundledBy := map[string]string{
		"gateway.networking.k8s.io": "envoy traefik istio kong contour kgateway",
		"monitoring.coreos.com":     "prometheus monitoring",
		"snapshot.storage.k8s.io":   "csi",
		"postgresql.cnpg.io":        "cloudnative",
	}
	return chart.CountSharedWords(kind) > 0 ||
		slices.ContainsFunc(strings.Fields("crd crds "+bundledBy[group]), func(word string) bool {
			return slices.Contains(chart.Words, word)
		})
}
