package admit_test

import (
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/gitlab/plan"
	"github.com/portcullis-operator/portcullis/internal/render"
	"github.com/portcullis-operator/portcullis/internal/testing/build"
	"github.com/portcullis-operator/portcullis/test/charts"
)

func TestWhatAVersionInAConfigMapDoesToItsReaders(t *testing.T) {
	reader := func(name, key string, changes ...func(*v2alpha1.GitLabCore)) *v2alpha1.GitLabCore {
		return build.GitLabCore(append([]func(*v2alpha1.GitLabCore){func(c *v2alpha1.GitLabCore) {
			c.Name, c.Namespace, c.Status.Version = name, "prod", "10.4.1"
			c.Spec.Version = v2alpha1.VersionSpec{Type: v2alpha1.VersionStatic, VersionRef: &v2alpha1.VersionReference{
				Kind: v2alpha1.VersionReferenceConfigMap, Name: "versions", Key: key,
			}}
		}}, changes...)...)
	}
	const reset = "; to go back with an older database, follow the restore guide that this command names: " +
		"portcullis explain VersionDowngrade"
	const downgrade = "error data.gitlab: GitLabCore gitlab: cannot downgrade GitLab from chart 10.4.1 to 10.3.0; use 10.4.1 or later" + reset
	cases := map[string]struct {
		readers      []plan.Object
		next, stored map[string]string
		want         []string
	}{
		"a later version": {readers: []plan.Object{reader("gitlab", "gitlab")}, next: map[string]string{"gitlab": "10.5.0"}},
		"a downgrade":     {readers: []plan.Object{reader("gitlab", "gitlab")}, next: map[string]string{"gitlab": "10.3.0"}, want: []string{downgrade}},
		"a downgrade to a version without a chart": {readers: []plan.Object{reader("gitlab", "gitlab")}, next: map[string]string{"gitlab": "10.1.0"}, want: []string{
			"error data.gitlab: GitLabCore gitlab: cannot downgrade GitLab from chart 10.4.1 to 10.1.0; use 10.4.1 or later" + reset,
			"warning data.gitlab: GitLabCore gitlab: chart gitlab 10.1.0 not found; available: 10.3.0, 10.4.1, 10.5.0; the instance keeps its running version until this is fixed"}},
		"a downgrade of another key, which was there before": {readers: []plan.Object{reader("gitlab", "gitlab")},
			next: map[string]string{"gitlab": "10.3.0", "other": "1"}, stored: map[string]string{"gitlab": "10.3.0"}},
		"a text that is no version": {readers: []plan.Object{reader("gitlab", "gitlab")}, next: map[string]string{"gitlab": "latest"}, want: []string{
			"error data.gitlab: GitLabCore gitlab: key gitlab of ConfigMap versions must hold a semantic version such as 10.4.1"}},
		"a key that goes": {readers: []plan.Object{reader("gitlab", "gitlab")}, stored: map[string]string{"gitlab": "10.4.1"}, want: []string{
			"warning data.gitlab: GitLabCore gitlab: ConfigMap versions has no key gitlab to read the version from; the instance keeps its running version until this is fixed"}},
		"a minor in between without a chart": {
			readers: []plan.Object{reader("gitlab", "gitlab", func(c *v2alpha1.GitLabCore) { c.Status.Version = "10.1.0" })}, next: map[string]string{"gitlab": "10.4.1"},
			want: []string{"warning data.gitlab: GitLabCore gitlab: the upgrade from chart 10.1.0 to 10.4.1 goes through each minor, and there is no chart of 10.2; the instance keeps its running version until this is fixed"}},
		"a downgrade for one of two readers": {readers: []plan.Object{
			reader("gitlab", "gitlab"), reader("second", "gitlab", func(c *v2alpha1.GitLabCore) { c.Status.Version = "10.3.0" }),
		}, next: map[string]string{"gitlab": "10.3.0"}, want: []string{downgrade}},
		"a downgrade that does not concern a GitLabCore of another namespace, of another ConfigMap or key, with a version of its own, or on its way out": {
			readers: []plan.Object{
				reader("elsewhere", "gitlab", func(c *v2alpha1.GitLabCore) { c.Namespace = "test" }),
				reader("another", "gitlab", func(c *v2alpha1.GitLabCore) { c.Spec.Version.VersionRef.Name = "others" }),
				reader("key", "second"),
				reader("static", "gitlab", func(c *v2alpha1.GitLabCore) {
					c.Spec.Version = v2alpha1.VersionSpec{Type: v2alpha1.VersionStatic, Version: "10.4.1"}
				}),
				reader("going", "gitlab", func(c *v2alpha1.GitLabCore) { c.DeletionTimestamp = &metav1.Time{Time: time.Unix(1, 0)} }),
			}, next: map[string]string{"gitlab": "10.3.0"}},
	}
	catalogue := build.Catalogue(t, build.Archives(t, charts.GitLab(), "10.3.0", "10.4.1", "10.5.0"))
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			reviewer := build.Reviewer(t, build.Facts{Charts: catalogue, Resources: tc.readers}, render.Render)
			verdict, err := reviewer.ReferencedVersions(t.Context(), "prod", "versions", tc.next, tc.stored)
			if err != nil {
				t.Fatal(err)
			}
			var got []string
			for _, f := range verdict.Faults {
				got = append(got, f.Severity.String()+" "+f.Field+": "+f.Text())
			}
			if diff := cmp.Diff(tc.want, got); diff != "" {
				t.Errorf("verdict (-want +got):\n%s", diff)
			}
		})
	}
}
