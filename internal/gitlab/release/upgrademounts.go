package release

import (
	"context"
	"slices"

	"k8s.io/apimachinery/pkg/api/equality"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/gitlab/health"
	"github.com/portcullis-operator/portcullis/internal/gitlab/upgrade"
	"github.com/portcullis-operator/portcullis/internal/kube/references"
)

// DescribeMissingRailsMounts names the Secrets, ConfigMaps and keys for which an apply of the objects would postpone
// webservice or Sidekiq. It returns "" if there are none. It changes nothing in the cluster.
func (e *Engine) DescribeMissingRailsMounts(
	ctx context.Context, inst Instance, objects []*unstructured.Unstructured,
) (string, error) {
	check := e.checkMounts(ctx, inst, objects, nil)
	if check.err != nil {
		return "", check.err
	}

	var secrets []secretUse
	var configMaps []configMapUse
	for _, workload := range check.postponed {
		if slices.Contains(upgrade.Components(), workload.live.GetLabels()[upgrade.LabelComponent]) {
			secrets = append(secrets, workload.secrets...)
			configMaps = append(configMaps, workload.configMaps...)
		}
	}
	if len(secrets) == 0 && len(configMaps) == 0 {
		return "", nil
	}

	reader := e.Reader()
	digests, err := reader.readDigestsOrEmpty(ctx, inst)
	if err != nil {
		return "", err
	}
	applied, err := reader.LastApplied(ctx, inst)
	if err != nil {
		return "", err
	}

	// Waiting would never end for a Secret that only this apply brings about, as through a new ExternalSecret.
	pending := providedByChange(inst, objects, applied)
	missing := reader.missingMountRows(ctx, inst, secrets, configMaps, digests).Where(func(row health.Row) bool {
		return !slices.ContainsFunc(pending, func(provided references.Provided) bool {
			return provided.Kind == row.Ref.GVK.Kind && provided.Name == row.Ref.Name
		})
	})
	if len(missing) == 0 {
		return "", nil
	}

	return describeRows(missing), nil
}

// providedByChange returns the objects that other controllers create from the new and changed objects of a release.
func providedByChange(inst Instance, objects, applied []*unstructured.Unstructured) []references.Provided {
	table := references.NewTable()
	appliedRefs := namespacedRefs(inst, applied)

	var provided []references.Provided
	for _, obj := range objects {
		i := slices.Index(appliedRefs, inst.namespacedRef(obj))
		if i >= 0 && equality.Semantic.DeepEqual(applied[i].Object["spec"], obj.Object["spec"]) {
			continue
		}

		provided = append(provided, table.Provides(obj, inst.Owner.Release.Namespace)...)
	}

	return slices.DeleteFunc(provided, func(p references.Provided) bool { return p.Itself })
}
