package release

import (
	"bytes"
	"compress/gzip"
	"context"
	"encoding/base64"
	"encoding/json"
	"fmt"
	"io"
	"slices"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	apimeta "k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/controller-runtime/pkg/client"
	logf "sigs.k8s.io/controller-runtime/pkg/log"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/gitlab/decision"
	"github.com/portcullis-operator/portcullis/internal/gitlab/plan"
	"github.com/portcullis-operator/portcullis/internal/object"
	"github.com/portcullis-operator/portcullis/internal/runtime/apply"
	"github.com/portcullis-operator/portcullis/internal/runtime/condition"
	"github.com/portcullis-operator/portcullis/internal/runtime/outcome"
)

// maxHelmReleaseBytes limits how much of Helm's release Secret is decompressed.
const maxHelmReleaseBytes = 16 << 20

// CheckHelm refuses a resource that has the name of a Helm release which it may not adopt. It has to
// run before the hooks and migrations, which would otherwise work on the data of that release.
func (r Reader) CheckHelm(ctx context.Context, inst Instance, planned plan.Plan) outcome.Outcome {
	var refusal string
	var err error
	switch {
	case inst.Owner.AdoptChart != "":
		// The apply itself checks which chart each object comes from.
	case inst.Owner.AdoptHelm:
		refusal, err = r.checkHelmChart(ctx, inst.Owner.Release, plan.ChartOf(planned.Resource))
	case !inst.Ran():
		refusal, err = r.checkHelmWorkloads(ctx, inst.Owner.Release, planned.Rendered.Objects)
	}

	if err != nil {
		return outcome.Fail{Reason: v2alpha1.ReasonDiscoveryFailed, Err: err}
	}
	if refusal != "" {
		return outcome.Refuse{Reason: v2alpha1.ReasonHelmReleaseExists, Message: refusal}
	}

	return outcome.Continue{}
}

// checkHelmWorkloads returns a refusal message if a rendered workload already exists and belongs to Helm.
func (r Reader) checkHelmWorkloads(
	ctx context.Context, key object.ReleaseKey, rendered []*unstructured.Unstructured,
) (refusal string, err error) {
	for _, kind := range []string{"Deployment", "StatefulSet"} {
		list := &metav1.PartialObjectMetadataList{}
		list.SetGroupVersionKind(appsv1.SchemeGroupVersion.WithKind(kind + "List"))
		if err := r.Live.List(ctx, list, client.InNamespace(key.Namespace)); err != nil {
			return "", fmt.Errorf("look for a Helm release: %w", err)
		}

		for _, live := range list.Items {
			matchesLive := func(obj *unstructured.Unstructured) bool {
				return obj.GetKind() == kind && obj.GetName() == live.Name
			}
			if apply.HelmOwns(key, &live) && slices.ContainsFunc(rendered, matchesLive) {
				return fmt.Sprintf("%s %s belongs to the Helm release %s/%s, so nothing is applied: "+
					"set spec.adoptHelmRelease to true to take it over, or choose another name",
					kind, live.Name, key.Namespace, key.Name), nil
			}
		}
	}

	return "", nil
}

// checkHelmChart returns a refusal message if Helm installed the release from a different chart. Without
// this check, a user could name a resource after an administrator's release and overwrite its objects.
func (r Reader) checkHelmChart(
	ctx context.Context, key object.ReleaseKey, chartName string,
) (refusal string, err error) {
	secrets, err := r.listHelmSecrets(ctx, key)
	if err != nil || len(secrets) == 0 {
		return "", err
	}

	// Only the oldest Secret is trusted, because the user could have added a newer one.
	oldest := slices.MinFunc(secrets, func(a, b metav1.PartialObjectMetadata) int {
		return a.CreationTimestamp.Compare(b.CreationTimestamp.Time)
	})

	var secret corev1.Secret
	if err := r.Live.Get(ctx, client.ObjectKeyFromObject(&oldest), &secret); err != nil {
		return "", fmt.Errorf("read Helm's release Secret %s: %w", oldest.Name, err)
	}
	if helmChartName(secret.Data["release"]) == chartName {
		return "", nil
	}

	return fmt.Sprintf("Helm's Secret %s holds no release of chart %s, so nothing is adopted: "+
		"choose another name, or hand the objects over with labels", oldest.Name, chartName), nil
}

// helmChartName returns the chart name in a release that Helm has stored, or "" if the data is invalid.
// Helm stores JSON such as {"chart":{"metadata":{"name":"gitlab"}}}, gzipped and then base64-encoded.
func helmChartName(stored []byte) string {
	compressed := base64.NewDecoder(base64.StdEncoding, bytes.NewReader(stored))
	decompressed, err := gzip.NewReader(compressed)
	if err != nil {
		return ""
	}

	var helmRelease struct {
		Chart struct{ Metadata struct{ Name string } }
	}
	decoder := json.NewDecoder(io.LimitReader(decompressed, maxHelmReleaseBytes))
	if err := decoder.Decode(&helmRelease); err != nil {
		return ""
	}

	return helmRelease.Chart.Metadata.Name
}

// listHelmSecrets returns the metadata of the Secrets in which Helm stores the revisions of a release.
func (r Reader) listHelmSecrets(ctx context.Context, key object.ReleaseKey) ([]metav1.PartialObjectMetadata, error) {
	list := &metav1.PartialObjectMetadataList{}
	list.SetGroupVersionKind(corev1.SchemeGroupVersion.WithKind("SecretList"))

	selector := client.MatchingLabels{"owner": "helm", "name": key.Name}
	if err := r.Live.List(ctx, list, client.InNamespace(key.Namespace), selector); err != nil {
		return nil, fmt.Errorf("list Helm's release Secrets: %w", err)
	}

	return list.Items, nil
}

// checkAdoption returns the Adopted condition, or nil to leave it unchanged. An adoption is complete
// when the objects are applied and the user has deleted Helm's release Secrets.
func (r Reader) checkAdoption(ctx context.Context, inst Instance, stage decision.Stage) *metav1.Condition {
	applied := stage == decision.Upgrading || stage == decision.CheckingWorkloads
	if !inst.Owner.AdoptHelm || !applied {
		return nil
	}

	// A complete adoption is not checked again until the spec changes.
	previous := apimeta.FindStatusCondition(inst.OldStatus.Conditions, v2alpha1.ConditionAdopted)
	adopted := previous != nil && previous.Status == metav1.ConditionTrue
	if adopted && previous.ObservedGeneration == inst.Object.GetGeneration() {
		return nil
	}

	key := inst.Owner.Release
	secrets, err := r.listHelmSecrets(ctx, key)
	if err != nil {
		logf.FromContext(ctx).Error(err, "condition Adopted is unchanged")
		return nil
	}
	if len(secrets) == 0 {
		return condition.True(v2alpha1.ConditionAdopted, v2alpha1.ReasonHelmRecordRemoved,
			"Helm has no record of the release in this namespace")
	}

	message := fmt.Sprintf("do not run helm uninstall, upgrade or rollback: "+
		"they can delete or change the running objects and their volumes. "+
		"To finish the move, run: kubectl delete secret -n %s -l owner=helm,name=%s", key.Namespace, key.Name)
	return condition.False(v2alpha1.ConditionAdopted, v2alpha1.ReasonHelmRecordRemains, message)
}
