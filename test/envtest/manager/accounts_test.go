//go:build bridge

package manager_test

import (
	"strings"
	"testing"
	"time"

	rbacv1 "k8s.io/api/rbac/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/operator"
	"github.com/portcullis-operator/portcullis/internal/testing/build"
	"github.com/portcullis-operator/portcullis/internal/testing/expect"
	"github.com/portcullis-operator/portcullis/test/envtest/managers"
	"github.com/portcullis-operator/portcullis/test/envtest/world"
)

// TestAReleaseHasTheRightsOfItsOwnServiceAccount runs the manager with --default-service-account: of two namespaces, only
// the one whose ServiceAccount may create what a release consists of gets one.
func TestAReleaseHasTheRightsOfItsOwnServiceAccount(t *testing.T) {
	if !world.InOwnProcess(t) {
		return
	}
	installed := managers.Install(t, managers.StandIns(t), func(o *operator.Options) { o.TenantAccount = "gitlab" })
	ctx := t.Context()
	trusted, other := installed.Namespace(ctx, t), installed.Namespace(ctx, t)
	all := []string{"get", "list", "create", "patch", "delete"}
	installed.As(ctx, t, trusted, "gitlab",
		rbacv1.PolicyRule{APIGroups: []string{""}, Resources: []string{"configmaps", "persistentvolumeclaims", "secrets", "serviceaccounts", "services"}, Verbs: all},
		rbacv1.PolicyRule{APIGroups: []string{"apps"}, Resources: []string{"deployments", "statefulsets"}, Verbs: all},
		rbacv1.PolicyRule{APIGroups: []string{"batch"}, Resources: []string{"cronjobs", "jobs"}, Verbs: all},
		rbacv1.PolicyRule{APIGroups: []string{"autoscaling"}, Resources: []string{"horizontalpodautoscalers"}, Verbs: all},
		rbacv1.PolicyRule{APIGroups: []string{"networking.k8s.io"}, Resources: []string{"ingresses"}, Verbs: all},
		rbacv1.PolicyRule{APIGroups: []string{"policy"}, Resources: []string{"poddisruptionbudgets"}, Verbs: all},
		rbacv1.PolicyRule{APIGroups: []string{"apps.gitlab.com"}, Resources: []string{"gitlabsecrets"}, Verbs: all},
		rbacv1.PolicyRule{APIGroups: []string{"apps.gitlab.com"}, Resources: []string{"gitlabcores/finalizers"}, Verbs: []string{"update"}},
	)
	installed.As(ctx, t, other, "gitlab")

	ready := func(namespace string) metav1.Condition {
		core := &v2alpha1.GitLabCore{}
		if err := installed.Live.Get(ctx, client.ObjectKey{Namespace: namespace, Name: "gitlab"}, core); err != nil {
			t.Fatal(err)
		}
		c, _, err := expect.Condition(core, v2alpha1.ConditionReady)
		if err != nil {
			t.Fatal(err)
		}
		return c
	}
	for _, namespace := range []string{trusted, other} {
		awaitAccount(t, func() bool { return installed.Live.Create(ctx, accountInstance(namespace)) == nil })
	}
	awaitAccount(t, func() bool {
		return world.RunPods(ctx, installed.Live, trusted) == nil && ready(trusted).Status == metav1.ConditionTrue
	})
	awaitAccount(t, func() bool {
		return strings.Contains(ready(other).Message, `User "system:serviceaccount:`+other+`:gitlab" cannot`)
	})
}

// awaitAccount polls until something holds.
func awaitAccount(t *testing.T, holds func() bool) {
	t.Helper()
	for end := time.Now().Add(patience); !holds(); time.Sleep(200 * time.Millisecond) {
		if time.Now().After(end) {
			t.Fatal("gave up waiting")
		}
	}
}

func accountInstance(namespace string) *v2alpha1.GitLabCore {
	return build.GitLabCore(func(c *v2alpha1.GitLabCore) { c.Namespace, c.Spec.Version.Version = namespace, "10.5.0" })
}
