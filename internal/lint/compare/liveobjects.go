package compare

import (
	"encoding/base64"
	"fmt"
	"slices"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/deploy"
	"github.com/portcullis-operator/portcullis/internal/deploy/helm"
	"github.com/portcullis-operator/portcullis/internal/render"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// LiveObjects returns the objects that Helm's lookup function would find after the release has been installed.
//
// Charts use lookup to keep a generated password across upgrades. No cluster is available here, so an upgrade is
// rendered against these objects instead.
func (r *ReleaseNode) LiveObjects() map[render.LookupKey]map[string]any {
	live := map[render.LookupKey]map[string]any{}
	for _, n := range r.Objects {
		key := render.LookupKey{
			APIVersion: n.GetAPIVersion(),
			Kind:       n.GetKind(),
			Namespace:  n.ID.Namespace,
			Name:       n.GetName(),
		}

		// CRDs are large, and each render copies the live objects. So include only the CRDs that the chart looks up.
		if n.Kind == deploy.KindCRD && !slices.Contains(r.Rendered.Lookups, key) {
			continue
		}

		hook := helm.HookOf(n.Unstructured, r.Check.SkippedHooks)
		isLeftByInstall := hook.OnInstall && hook.PersistsBetweenRuns()
		if n.Role != deploy.Hook || isLeftByInstall {
			live[key] = n.asStored()
		}
	}

	return live
}

// asStored returns a copy of a rendered object as the cluster would store it. It adds only the fields of Helm and the
// API server that charts commonly read.
func (n *Node) asStored() map[string]any {
	stored := n.DeepCopy().Object

	applied := n.DeployObject()
	applied.Release.Namespace = n.Release.Check.Key.Namespace
	applied.Release.Name = n.Release.Check.Key.Name

	ownership := helm.Release{}.Marks(applied)
	for key, value := range ownership.Labels {
		setString(stored, value, "metadata", "labels", key)
	}
	for key, value := range ownership.Annotations {
		setString(stored, value, "metadata", "annotations", key)
	}

	if n.Kind == "Secret" {
		normalizeSecret(stored)
	}

	return stored
}

// normalizeSecret changes a Secret as the API server does: it sets the default type, and encodes stringData into data.
func normalizeSecret(secret map[string]any) {
	if values.StringAt(secret, "type") == "" {
		secret["type"] = "Opaque"
	}

	stringData, ok := secret["stringData"].(map[string]any)
	if !ok {
		return
	}

	for key, value := range stringData {
		encoded := base64.StdEncoding.EncodeToString(fmt.Append(nil, value))
		setString(secret, encoded, "data", key)
	}
	delete(secret, "stringData")
}

// setString sets a nested field. If a parent of the field is not a map, the object stays as it is.
func setString(content map[string]any, value string, path ...string) {
	_ = unstructured.SetNestedField(content, value, path...)
}
