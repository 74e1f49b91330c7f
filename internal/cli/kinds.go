package cli

import (
	"context"
	"slices"
	"sync"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/policy"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// kindGroup is a group of kinds that this build supports.
type kindGroup struct {
	kinds []schema.GroupVersionKind
	// review checks one resource of these kinds.
	review func(ctx context.Context, u *unstructured.Unstructured, req request) (*reviewed, error)
	// planSecrets plans the Secrets that a resource declares. Only the group of the GitLabSecrets has it.
	planSecrets func(d document, existing map[string]stored) (secretsPlan, error)
	// upgrade reviews a resource with each chart that an upgrade goes through. Only the group of the GitLabCore has it.
	upgrade func(ctx context.Context, u *unstructured.Unstructured, from, to string) (*upgrade, error)
	// schema returns the JSON schema of a resource with the values of its chart.
	schema func(ctx context.Context, u *unstructured.Unstructured) (map[string]any, error)
}

// kindGroups are all groups that this build supports.
type kindGroups []kindGroup

// kindGroups returns the supported groups for the resources of a cluster. Without the build tag bridge, GitLab has no group.
func (c *command) kindGroups(ctx context.Context, files *repository) (func(store) kindGroups, error) {
	charts := catalogue(sync.OnceValues(c.openCharts))
	gitlab, err := gitlabKinds(c, charts)
	if err != nil {
		return nil, err
	}
	others, releases := kindGroups{harborKinds(), policyKinds()}, gitopsKinds(ctx, c, charts, files)
	return func(s store) kindGroups { return append(slices.Concat(gitlab(s), others), releases(s)) }, nil
}

func (g kindGroups) kinds() []schema.GroupVersionKind {
	var out []schema.GroupVersionKind
	for _, group := range g {
		out = append(out, group.kinds...)
	}
	return out
}

// find returns the group of a kind, nil for one that is not supported.
func (g kindGroups) find(gvk schema.GroupVersionKind) *kindGroup {
	for i := range g {
		if slices.Contains(g[i].kinds, gvk) {
			return &g[i]
		}
	}
	return nil
}

// request says what a review includes.
type request struct {
	// fieldsOnly checks the resource definition alone.
	fieldsOnly bool
	// noRender skips the chart's templates.
	noRender bool
	// onlyValues says that nothing but the values is looked at.
	onlyValues bool
	// defaults adds the chart's default values.
	defaults bool
	// objects keeps what the releases of a GitOps repository render. An ApplicationSet may have thousands of them.
	objects bool
	// within are the charts that render the resource, the outermost first.
	within []string
	// policies are those that the resources of a namespace have to keep; nil for none.
	policies func(namespace string) policy.Set
}

// upgrade is the way of a resource from one chart version to another one.
type upgrade struct {
	// from and to are chart versions.
	from, to string
	// faults say why there is no way.
	faults []finding.Fault
	// running is the review with the chart of from, nil if that is not among the charts.
	running *reviewed
	// hops are the reviews with each chart on the way, that of to last.
	hops []hopReview
}

// hopReview is the review with one chart on the way.
type hopReview struct {
	version string
	*reviewed
}

// reviewed is the result of a review.
type reviewed struct {
	faults []finding.Fault
	// hasChart is false for a kind that no chart is installed for, and that has no values.
	hasChart bool
	// application is the one that an ApplicationSet generates, empty for any other kind.
	application string
	// chart is the name and version of the chart, empty if it was not found.
	chart string
	// appVersion is the version of the application the chart deploys, empty if nothing was rendered.
	appVersion string
	// effective are the values without the chart's defaults.
	// missing names what further values come from and is not known.
	missing   []string
	effective values.Effective
	// defaults are those of the chart, if requested.
	defaults map[string]any
	// objects are the objects to apply, in order; nil if nothing was rendered.
	objects []orderedObject
	// provisioned are the rendered objects that an administrator creates: RBAC and definitions.
	provisioned []orderedObject
	// notApplied has a sentence for each rendered object that the Operator does not apply.
	notApplied []string
	// installs are the folders of the repository whose charts are installed, directly or by what a chart renders.
	installs []string
	// others are the further charts of the same resource.
	others []*reviewed
}

// orderedObject is a rendered object in its order.
type orderedObject struct {
	// stage is that of a hook, such as "pre-install hook, weight -5".
	stage  string
	object *unstructured.Unstructured
}
