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

// This file holds facts about Kubernetes kinds and popular add-ons.
// Checks use them to decide whether a reference to a missing object is a mistake.

const gatewayAPIGroup = "gateway.networking.k8s.io"

// IsConfigMapOrSecret reports whether a kind is ConfigMap or Secret.
func IsConfigMapOrSecret(kind string) bool { return kind == configMap || kind == secret }

// IsCustom reports whether a kind comes from a CRD, judging by its API group.
func IsCustom(kind schema.GroupKind) bool {
	if kind.Group == gatewayAPIGroup {
		return true
	}
	return strings.Contains(kind.Group, ".") && !strings.HasSuffix(kind.Group, ".k8s.io")
}

// MayMakeObjects reports whether a kind is a custom resource whose operator may create pods, Services or Secrets.
// It is false for add-ons such as cert-manager, which create no pods or Services, and only Secrets that Table knows.
func MayMakeObjects(kind schema.GroupKind) bool {
	switch kind.Group {
	case "cert-manager.io", "external-secrets.io", "bitnami.com", "onepassword.com", "secrets.hashicorp.com",
		"traefik.io", "traefik.containo.us", "cilium.io", "metallb.io", "route.openshift.io",
		"networking.istio.io", "security.istio.io", "kyverno.io":
		return false
	case "monitoring.coreos.com":
		return slices.Contains([]string{"Prometheus", "PrometheusAgent", "Alertmanager", "ThanosRuler"}, kind.Kind)
	case gatewayAPIGroup:
		return kind.Kind == "Gateway"
	case argocd.Group:
		// Argo CD shares its API group with other projects, such as Argo Workflows.
		return !slices.Contains(argocd.API().Kinds, kind.Kind)
	case "keda.sh":
		return kind.Kind == "ScaledJob"
	}

	return IsCustom(kind) && !flux.IsGroup(kind.Group)
}

// ComesWithCluster reports whether objects of a kind often exist before anything is applied.
func ComesWithCluster(kind string) bool {
	return slices.Contains([]string{"StorageClass", "PriorityClass", "RuntimeClass", "PersistentVolume"}, kind)
}

// IsShared reports whether objects of a kind are meant to be used by many applications.
func IsShared(kind string) bool {
	switch kind {
	case "Gateway", "Issuer", "ClusterIssuer", "SecretStore", "ClusterSecretStore", "ClusterRole":
		return true
	}
	return strings.HasSuffix(kind, "Class")
}

// IsAutoDiscovered reports whether a ConfigMap or Secret is in use even if no object refers to it.
// Grafana's sidecar finds such objects by label, and Argo CD by label or name.
func IsAutoDiscovered(manifest *unstructured.Unstructured) bool {
	for label := range manifest.GetLabels() {
		if strings.HasPrefix(label, "grafana_") || label == argocd.LabelSecretType {
			return true
		}
	}
	return strings.HasPrefix(manifest.GetName(), "argocd-")
}

// PlatformClassBindsLate reports whether k3s, EKS, GKE or AKS comes with a StorageClass of this name
// whose volumeBindingMode is WaitForFirstConsumer.
func PlatformClassBindsLate(name string) bool {
	return slices.Contains([]string{"local-path", "gp2", "standard-rwo", "premium-rwo", "managed-csi"}, name)
}

// IsDistinctStorageClass reports whether the name of a StorageClass is intended, although it looks like a typo of
// similarName. Either a platform comes with the class, or the names differ in a storage term, like ebs-sc and efs-sc.
func IsDistinctStorageClass(name, similarName string) bool {
	if isPlatformStorageClass(name) {
		return true
	}

	words := NewName(name).Words
	similarWords := NewName(similarName).Words
	if len(words) != len(similarWords) {
		// The names differ only in a separator.
		return false
	}

	return slices.ContainsFunc(words, func(word string) bool {
		return !slices.Contains(similarWords, word) && isStorageTerm(word)
	})
}

func isPlatformStorageClass(name string) bool {
	switch name {
	case "default", "standard", "standard-rwx", "premium-rwx", "managed", "managed-premium", "managed-csi-premium",
		"azurefile", "azurefile-csi", "azurefile-premium", "azurefile-csi-premium",
		"hostpath", "do-block-storage", "hcloud-volumes", "linode-block-storage", "oci-bv":
		return true
	}
	return PlatformClassBindsLate(name)
}

// isStorageTerm reports whether a word names a storage backend, a disk type, an access mode or a redundancy level.
func isStorageTerm(word string) bool {
	switch word {
	case "ebs", "efs", "fsx", "nfs", "zfs", "xfs", "lvm", "rbd", "smb", "cifs",
		"gcs", "oss", "nas", "san", "evs", "sfs", "obs", "cbs", "cfs",
		"ssd", "hdd", "sas", "sata", "nvme",
		"rwo", "rwx", "rox", "rwop",
		"lrs", "zrs", "grs":
		return true
	}
	return false
}

// areOftenConfused reports whether people tend to write one of two kinds when they mean the other.
func areOftenConfused(a, b schema.GroupKind) bool {
	if flux.IsGroup(a.Group) || flux.IsGroup(b.Group) {
		bothApplyObjects := flux.IsOwner(deploy.Kind(a.String())) && flux.IsOwner(deploy.Kind(b.String()))
		return bothApplyObjects || a.Group == b.Group
	}
	if a.Kind == b.Kind {
		return false
	}

	relatedKinds := [][]string{
		{"Deployment", "StatefulSet", "DaemonSet", "Rollout"},
		{configMap, secret},
		{"Issuer", "ClusterIssuer"},
		{"SecretStore", "ClusterSecretStore"},
		{"Role", "ClusterRole"},
	}
	return slices.ContainsFunc(relatedKinds, func(kinds []string) bool {
		return slices.Contains(kinds, a.Kind) && slices.Contains(kinds, b.Kind)
	})
}

// mayShipCRD guesses from the name of a chart whether it installs the CRD of a kind, given as Kind.group.
// For example, the chart "traefik" may ship Middleware.traefik.io, and also the CRDs of the Gateway API.
func mayShipCRD(chart, kind Name) bool {
	if chart.CountSharedWords(kind) > 0 {
		return true
	}

	// Some charts bundle CRDs without being named after their API group.
	chartWordsByGroup := map[string][]string{
		gatewayAPIGroup:           {"envoy", "traefik", "istio", "kong", "contour", "kgateway"},
		"monitoring.coreos.com":   {"prometheus", "monitoring"},
		"snapshot.storage.k8s.io": {"csi"},
		"postgresql.cnpg.io":      {"cloudnative"},
	}
	_, group, _ := strings.Cut(kind.Text, ".")

	return slices.ContainsFunc(chart.Words, func(word string) bool {
		return word == "crd" || word == "crds" || slices.Contains(chartWordsByGroup[group], word)
	})
}
