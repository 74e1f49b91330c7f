//go:build bridge

package offline

import (
	"context"
	"fmt"
	"io"
	"reflect"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/util/validation"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/gitops"
	"github.com/portcullis-operator/portcullis/internal/lint"
	"github.com/portcullis-operator/portcullis/internal/render"
	"github.com/portcullis-operator/portcullis/internal/repo"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// HelmRelease is a release of the GitLab chart that Helm installed.
type HelmRelease struct {
	Name, Namespace, ChartVersion string
	// Values is the output of helm get values in any of its formats, and File its name in messages.
	Values io.Reader
	File   string
	// Manifests hold a Flux HelmRelease and what it refers to. Values may hold them too. Name and
	// Namespace then only choose among several HelmReleases, and ChartVersion may be empty.
	Manifests []*repo.Document
}

// Import is the GitLabCore that adopts a Helm release, and what adopting it changes.
type Import struct {
	from HelmRelease
	text []byte
	// flux is nil for the output of helm get values.
	flux *fluxRelease
	// beside are the files that came with a HelmRelease.
	beside []*repo.Document
	// values are those of the resource, credentials included.
	values   map[string]any
	computed bool
	// pinned are chart defaults that the resource spells out, because the operator's defaults differ.
	pinned    []values.Leaf
	overrides []valueChange
	findings  []finding.Fault
	// before and after are the release as Helm and the operator render it.
	before, after *lint.Release
}

type valueChange struct {
	path     values.Path
	from, to string
}

// Refused reports whether admission would refuse the resource.
func (i *Import) Refused() bool { return finding.Refused(i.findings) }

// Import converts a Helm release into a GitLabCore that renders the same objects, as far as the
// operator's overrides allow.
func (k *Checker) Import(ctx context.Context, from HelmRelease, target lint.Target) (*Import, error) {
	i := &Import{from: from}
	if err := i.read(); err != nil {
		return nil, err
	}

	from = i.from
	if len(validation.IsDNS1123Subdomain(from.Name))+len(validation.IsDNS1123Label(from.Namespace)) > 0 {
		return nil, fmt.Errorf(
			"invalid --name %q or --namespace %q; use those that helm list shows",
			from.Name,
			from.Namespace,
		)
	}

	helm := values.Merge(values.Tree(values.FreeForm, valuesField, i.allValues()))
	request := lint.Request{Target: target, Resources: repo.RoutesIn(from.Namespace, i.beside), NoRender: true}
	if err := i.check(ctx, k, request); err != nil {
		return nil, err
	}
	if i.after.Chart == nil {
		return nil, i.missingChartError()
	}

	defaults, err := k.tools.Schemas.Defaults(i.after.Chart)
	if err != nil {
		return nil, fmt.Errorf("read the chart's defaults: %w", err)
	}

	i.keepChartDefaults(
		values.Merge(values.Tree(values.FreeForm, "", defaults), values.Tree(values.FreeForm, "", helm.Values())),
	)
	request.NoRender = false
	if err := i.check(ctx, k, request); err != nil || i.after.Rendered == nil {
		return i, err
	}

	var patches gitops.PostRender
	if i.flux != nil {
		patches = i.flux.postRender
	}
	if after := k.renderInstalled(ctx, *i.after, i.after.Effective, gitops.PostRender{}); after != nil {
		i.before = k.renderInstalled(ctx, *i.after, helm, patches)
		i.after = after
	}

	return i, nil
}

// missingChartError says why the check had no chart, such as a download that failed.
func (i *Import) missingChartError() error {
	for _, f := range i.findings {
		if f.Code == finding.VersionUnavailable {
			return fmt.Errorf("cannot import the release: %s", f.Text())
		}
	}

	return fmt.Errorf(
		"cannot import the release without chart gitlab %s; use --pull or --charts DIR",
		i.from.ChartVersion,
	)
}

// renderInstalled renders a release as in a cluster where lookup finds its generated Secrets, so
// that they make no difference. It returns nil if that fails: Helm may have seen other APIs.
func (k *Checker) renderInstalled(
	ctx context.Context,
	release lint.Release,
	with values.Effective,
	patches gitops.PostRender,
) *lint.Release {
	release.Effective = with
	release.Check.Effective = with
	request := release.Check.Request()
	request.Found = map[render.LookupKey]map[string]any{}
	for _, u := range release.Rendered.Objects {
		if u.GetKind() == "Secret" {
			request.Found[render.LookupKey{
				APIVersion: "v1",
				Kind:       "Secret",
				Namespace:  release.Key.Namespace,
				Name:       u.GetName(),
			}] = u.Object
		}
	}

	rendered, err := patches.Render(ctx, k.tools.Renderer, request)
	if err != nil {
		return nil
	}

	release.Rendered = &rendered
	return &release
}

// allValues returns a copy of the values of the resource, above those that it refers to.
func (i *Import) allValues() map[string]any {
	if i.flux == nil {
		return values.DeepCopy(i.values)
	}
	return values.Merge(values.Tree(values.FreeForm, "", i.flux.all), values.Tree(values.FreeForm, "", i.values)).
		Values()
}

func (i *Import) check(ctx context.Context, k *Checker, request lint.Request) error {
	request.Object = i.resource(i.allValues(), nil)
	if unread := i.flux.unreadReferences(); len(unread) > 0 {
		// With them, the check knows that values are missing.
		if err := unstructured.SetNestedSlice(
			request.Object.Object,
			unread,
			"spec",
			"chart",
			"valuesFrom",
		); err != nil {
			return fmt.Errorf("add the references of the HelmRelease: %w", err)
		}
	}
	outcomes, err := k.Check(ctx, request)
	if err != nil {
		return err
	}
	i.after, i.findings = outcomes[0].Release, i.withoutGuesses(outcomes[0].Faults)
	return nil
}

// keepChartDefaults undoes the operator's defaults, which would turn off a running registry, and
// records what cannot be undone. The settings of shared-secrets stay, because its Job cannot get
// RBAC from the operator.
func (i *Import) keepChartDefaults(helm values.Effective) {
	pins := values.NewBuilder(values.FreeForm)
	for _, leaf := range i.after.Effective.Leaves() {
		was, known := helm.Lookup(leaf.Path)
		switch {
		case !known || reflect.DeepEqual(was, leaf.Value):
		case leaf.Origin.Kind == values.Derived && leaf.Path[0] != "shared-secrets":
			pins.Set("", was, leaf.Path...)
			i.pinned = append(i.pinned, values.Leaf{Path: leaf.Path, Value: was})
		case leaf.Origin.Kind == values.Derived || leaf.Origin.Kind == values.Override:
			i.overrides = append(
				i.overrides,
				valueChange{leaf.Path, values.Masked(leaf.Path, was), values.Masked(leaf.Path, leaf.Value)},
			)
		}
	}
	i.values = values.Merge(values.Tree(values.FreeForm, "", i.values), pins.Layer()).Values()
}

func (i *Import) secretName() string { return i.from.Name + "-imported-values" }

// resource is unstructured so that it has only the fields that a person would write.
func (i *Import) resource(inline map[string]any, references []v2alpha1.ValuesReference) *unstructured.Unstructured {
	chart := map[string]any{"values": inline}
	if len(references) > 0 {
		chart["valuesFrom"] = references
	}

	spec := map[string]any{
		"adoptHelmRelease": true,
		"version":          map[string]any{"type": "Static", "version": i.from.ChartVersion},
		"chart":            chart,
	}
	u := &unstructured.Unstructured{Object: map[string]any{"spec": spec}}
	u.SetGroupVersionKind(v2alpha1.GroupVersion.WithKind(v2alpha1.KindGitLabCore))
	u.SetName(i.from.Name)
	u.SetNamespace(i.from.Namespace)
	return u
}
