//go:build bridge

package manager_test

import (
	"context"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	appsv1 "k8s.io/api/apps/v1"
	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	rbacv1 "k8s.io/api/rbac/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/testing/build"
	"github.com/portcullis-operator/portcullis/internal/testing/expect"
	"github.com/portcullis-operator/portcullis/test/envtest/world"
)

var _ = Describe("A namespace where nothing is prepared", func() {
	AfterEach(expectNothingDenied)

	It("gets an instance of chart 10.5 that is available, with no ServiceAccount and no RBAC but its own", func(ctx context.Context) {
		namespace := &corev1.Namespace{ObjectMeta: metav1.ObjectMeta{Name: "unprepared"}}
		Expect(live.Create(ctx, namespace)).To(Succeed())
		core := build.GitLabCore(func(c *v2alpha1.GitLabCore) { c.Namespace, c.Spec.Version.Version = namespace.Name, "10.5.0" })
		Eventually(func() error { return live.Create(ctx, core) }, patience, poll).Should(Succeed())
		Eventually(func(g Gomega) {
			unhindered()
			g.Expect(world.RollOut(ctx, live, namespace.Name)).To(Succeed())
			g.Expect(live.Get(ctx, client.ObjectKeyFromObject(core), core)).To(Succeed())
			g.Expect(core).To(expect.HaveCondition(v2alpha1.ConditionAvailable, metav1.ConditionTrue, v2alpha1.ReasonWorkloadsReady))
		}, patience, poll).WithContext(ctx).Should(Succeed())

		for _, list := range []client.ObjectList{&rbacv1.RoleList{}, &rbacv1.RoleBindingList{}} {
			Expect(live.List(ctx, list, client.InNamespace(namespace.Name))).To(Succeed())
			Expect(list).To(HaveField("Items", BeEmpty()))
		}
		accounts := accountsOfPods(ctx, namespace.Name)
		Expect(accounts).NotTo(BeEmpty())
		for name := range accounts {
			account := &corev1.ServiceAccount{}
			Expect(live.Get(ctx, client.ObjectKey{Namespace: namespace.Name, Name: name}, account)).To(Succeed(), "a pod runs as it")
			Expect(metav1.IsControlledBy(account, core)).To(BeTrue(), name)
		}
	})
})

// accountsOfPods are the ServiceAccounts that the workloads and Jobs of a namespace name.
func accountsOfPods(ctx context.Context, namespace string) map[string]bool {
	GinkgoHelper()
	var deployments appsv1.DeploymentList
	var sets appsv1.StatefulSetList
	var jobs batchv1.JobList
	for _, list := range []client.ObjectList{&deployments, &sets, &jobs} {
		Expect(live.List(ctx, list, client.InNamespace(namespace))).To(Succeed())
	}
	accounts := map[string]bool{}
	for _, d := range deployments.Items {
		accounts[d.Spec.Template.Spec.ServiceAccountName] = true
	}
	for _, s := range sets.Items {
		accounts[s.Spec.Template.Spec.ServiceAccountName] = true
	}
	for _, j := range jobs.Items {
		accounts[j.Spec.Template.Spec.ServiceAccountName] = true
	}
	delete(accounts, "")
	return accounts
}
