//go:build bridge

package offline

import (
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"

	"github.com/portcullis-operator/portcullis/internal/lint"
	"github.com/portcullis-operator/portcullis/internal/render"
	"github.com/portcullis-operator/portcullis/internal/testing/testfile"
	"github.com/portcullis-operator/portcullis/internal/values"
)

func TestWhatChangesBetweenTwoReleases(t *testing.T) {
	const deployment = "apiVersion: apps/v1\nkind: Deployment\nmetadata: {name: web, labels: {chart: \"1\"}}\nspec: "
	const role = "apiVersion: rbac.authorization.k8s.io/v1\nkind: Role\nmetadata: {name: web}\n"
	cases := map[string]struct {
		before, after string
		hook          bool
		want          []string
	}{
		"a new object": {after: deployment + "{}", want: []string{"added    Deployment web"}},
		"an object that goes": {
			before: deployment + "{}", want: []string{"removed  Deployment web"}},
		"an object that is never deleted": {
			before: "apiVersion: v1\nkind: PersistentVolumeClaim\nmetadata: {name: data}\n",
			want:   []string{"kept     PersistentVolumeClaim data: no longer in the chart, stays in the cluster"}},
		"items of a list are compared by name, not by place": {
			before: deployment + "{containers: [{name: a, image: x}, {name: b, image: y}]}", after: deployment + "{containers: [{name: b, image: y}, {name: a, image: z}]}",
			want: []string{"changed  Deployment web: spec.containers[].image"}},
		"a list without names is one field": {
			before: deployment + "{args: [a, b]}", after: deployment + "{args: [a]}", want: []string{"changed  Deployment web: spec.args"}},
		"many fields are counted": {
			before: deployment + "{a: 1, b: 1, c: 1, d: 1, e: 1}", after: deployment + "{}", want: []string{"changed  Deployment web: spec.a, spec.b, spec.c and 2 more"}},
		"labels alone are counted": {
			before: deployment + "{}", after: "apiVersion: apps/v1\nkind: Deployment\nmetadata: {name: web, labels: {chart: \"2\"}}\nspec: {}",
			want: []string{"changed in labels or annotations only: 1 more"}},
		"labels of pods restart them": {
			before: deployment + "{template: {metadata: {labels: {chart: \"1\"}}}}", after: deployment + "{template: {metadata: {labels: {chart: \"2\"}}}}",
			want: []string{"changed  Deployment web: spec.template.metadata.labels"}},
		"a value that a chart generates with each render": {
			before: "apiVersion: v1\nkind: Secret\nmetadata: {name: a}\ndata: {a: eA==}", after: "apiVersion: v1\nkind: Secret\nmetadata: {name: a}\ndata: {a: eQ==}"},
		"a new key of a Secret": {
			before: "apiVersion: v1\nkind: Secret\nmetadata: {name: a}\ndata: {a: eA==}", after: "apiVersion: v1\nkind: Secret\nmetadata: {name: a}\ndata: {a: eA==, b: eA==}",
			want: []string{"changed  Secret a: data.b"}},
		"a hook runs with every version": {after: deployment + "{}", hook: true},
		"RBAC is for an administrator": {
			before: role + "rules: []", after: role + "rules: [{verbs: [get]}]", want: []string{"changed  Role web: rules (by an administrator, see render --rbac)"}},
		"a name that comes from a Secret is masked": {
			after: "apiVersion: v1\nkind: Service\nmetadata: {name: correct-horse}\n", want: []string{"added    Service [masked]"}},
	}
	secret := values.Merge(values.ReferenceTree("spec.chart.valuesFrom[0]", "Secret more", true, map[string]any{"a": "correct-horse"}))
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			release := func(text string) *lint.Release {
				rendered := &render.Result{}
				if text != "" && tc.hook {
					rendered.Hooks = []render.Hook{{Object: testfile.Object(t, text), Events: []string{"pre-install"}}}
				} else if text != "" {
					rendered.Objects = append(rendered.Objects, testfile.Object(t, text))
				}
				return &lint.Release{Effective: secret, Rendered: rendered}
			}
			got := grouped(compareReleases(release(tc.before), release(tc.after)))
			if diff := cmp.Diff(tc.want, got, cmpopts.EquateEmpty()); diff != "" {
				t.Errorf("changes (-want +got):\n%s", diff)
			}
		})
	}
}
