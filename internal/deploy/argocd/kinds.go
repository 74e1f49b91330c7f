// Package argocd has the rules by which Argo CD applies, orders and deletes objects.
package argocd

import "github.com/portcullis-operator/portcullis/internal/deploy"

// Group is the API group of Argo CD. Argo's Rollouts, Workflows and Events share it.
const Group = "argoproj.io"

// The kinds of Argo CD.
const (
	KindApplication    deploy.Kind = "Application." + Group
	KindApplicationSet deploy.Kind = "ApplicationSet." + Group
	KindAppProject     deploy.Kind = "AppProject." + Group
)

// LabelSecretType marks the Secrets in which Argo CD finds its clusters and repositories.
const LabelSecretType = "argocd.argoproj.io/secret-type"

// IsOwner reports whether a kind applies other objects: an Application its manifests, or an ApplicationSet its
// Applications.
func IsOwner(kind deploy.Kind) bool { return kind == KindApplication || kind == KindApplicationSet }

// API returns the group, kinds and versions that Argo CD serves.
func API() deploy.API {
	return deploy.API{
		Group:    Group,
		Kinds:    []string{"Application", "ApplicationSet", "AppProject"},
		Versions: []string{"v1alpha1"},
	}
}
