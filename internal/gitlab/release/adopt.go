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

// CheckHelm stops a pass before its hooks and its migrations where they would run against a Helm
// release that it may not adopt.
func (r Reader) CheckHelm(ctx context.Context, inst Instance, pl plan.Plan) outcome.Outcome {
	var problem string
	var err error
	switch {
	case inst.Owner.AdoptChart != "": // The apply checks the chart of each object.
	case inst.Owner.AdoptHelm:
		problem, err = r.otherChart(ctx, inst.Owner.Release, plan.ChartOf(pl.Resource))
	case !inst.Ran():
		problem, err = r.helmWorkload(ctx, inst.Owner.Release, pl.Rendered.Objects)
	}

	switch {
	case err != nil:
		return outcome.Fail{Reason: v2alpha1.ReasonDiscoveryFailed, Err: err}
	case problem != "":
		return outcome.Refuse{Reason: v2alpha1.ReasonHelmReleaseExists, Message: problem}
	}

	return outcome.Continue{}
}

// helmWorkload names a rendered workload that Helm owns.
func (r Reader) helmWorkload(
	ctx context.Context,
	key object.ReleaseKey,
	objects []*unstructured.Unstructured,
) (string, error) {
	for _, kind := range []string{"Deployment", "StatefulSet"} {
		list := &metav1.PartialObjectMetadataList{}
		list.SetGroupVersionKind(appsv1.SchemeGroupVersion.WithKind(kind + "List"))
		if err := r.Live.List(ctx, list, client.InNamespace(key.Namespace)); err != nil {
			return "", fmt.Errorf("look for a Helm release: %w", err)
		}

		for _, live := range list.Items {
			rendered := func(o *unstructured.Unstructured) bool {
				return o.GetKind() == kind && o.GetName() == live.Name
			}
			if apply.HelmOwns(key, &live) && slices.ContainsFunc(objects, rendered) {
				return fmt.Sprintf(
					"%s %s belongs to the Helm release %s/%s, so nothing is applied: set spec.adoptHelmRelease to true to take it over, "+
						"or choose another name",
					kind,
					live.Name,
					key.Namespace,
					key.Name,
				), nil
			}
		}
	}

	return "", nil
}

// otherChart refuses the release of another chart: the author of a resource could otherwise name it
// after an administrator's release and overwrite that one's objects. It goes by the oldest release
// Secret, which that author cannot have added.
func (r Reader) otherChart(ctx context.Context, key object.ReleaseKey, want string) (string, error) {
	records, err := r.helmRecords(ctx, key)
	if err != nil || len(records) == 0 {
		return "", err
	}

	oldest := slices.MinFunc(records, func(a, b metav1.PartialObjectMetadata) int {
		return a.CreationTimestamp.Compare(b.CreationTimestamp.Time)
	})
	var secret corev1.Secret
	if err := r.Live.Get(ctx, client.ObjectKeyFromObject(&oldest), &secret); err != nil {
		return "", fmt.Errorf("read Helm's release Secret %s: %w", oldest.Name, err)
	}
	if helmChartName(secret.Data["release"]) == want {
		return "", nil
	}

	return fmt.Sprintf(
		"Helm's Secret %s holds no release of chart %s, so nothing is adopted: choose another name, or hand the objects over with labels",
		oldest.Name,
		want,
	), nil
}

// maxHelmRelease bounds what is unpacked of a release Secret.
const maxHelmRelease = 16 << 20

// helmChartName reads the chart's name from a release as Helm stores it: JSON, gzip, base64. It is
// empty for anything else.
func helmChartName(stored []byte) string {
	unpacked, err := gzip.NewReader(base64.NewDecoder(base64.StdEncoding, bytes.NewReader(stored)))
	if err != nil {
		return ""
	}
	var content struct {
		Chart struct{ Metadata struct{ Name string } }
	}
	if json.NewDecoder(io.LimitReader(unpacked, maxHelmRelease)).Decode(&content) != nil {
		return ""
	}
	return content.Chart.Metadata.Name
}

func (r Reader) helmRecords(ctx context.Context, key object.ReleaseKey) ([]metav1.PartialObjectMetadata, error) {
	list := &metav1.PartialObjectMetadataList{}
	list.SetGroupVersionKind(corev1.SchemeGroupVersion.WithKind("SecretList"))
	err := r.Live.List(ctx, list, client.InNamespace(key.Namespace), client.MatchingLabels{
		"owner": "helm",
		"name":  key.Name,
	})
	if err != nil {
		return nil, fmt.Errorf("list Helm's release Secrets: %w", err)
	}
	return list.Items, nil
}

// checkAdoption returns the condition Adopted once objects were applied, or nil to leave it. After
// it is True, the cluster is not asked again until the spec changes.
func (r Reader) checkAdoption(ctx context.Context, inst Instance, stage decision.Stage) *metav1.Condition {
	was := apimeta.FindStatusCondition(inst.OldStatus.Conditions, v2alpha1.ConditionAdopted)
	adopted := was != nil && was.Status == metav1.ConditionTrue && was.ObservedGeneration == inst.Object.GetGeneration()
	applied := stage == decision.Upgrading || stage == decision.CheckingWorkloads
	if !inst.Owner.AdoptHelm || !applied || adopted {
		return nil
	}

	key := inst.Owner.Release
	records, err := r.helmRecords(ctx, key)
	if err != nil {
		logf.FromContext(ctx).Error(err, "condition Adopted is unchanged")
		return nil
	}
	if len(records) == 0 {
		return condition.True(
			v2alpha1.ConditionAdopted,
			v2alpha1.ReasonHelmRecordRemoved,
			"Helm has no record of the release in this namespace",
		)
	}

	return condition.False(v2alpha1.ConditionAdopted, v2alpha1.ReasonHelmRecordRemains, fmt.Sprintf(
		"do not run helm uninstall, upgrade or rollback: they can delete or change the running objects and their volumes. "+
			"To finish the move, run: kubectl delete secret -n %s -l owner=helm,name=%s",
		key.Namespace,
		key.Name,
	))
}
