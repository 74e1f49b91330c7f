//go:build bridge

// The suite in the files tenants_* attacks the manager from the position of somebody who may write one kind of resource in one
// namespace: with exactly these rights, against the roles of config/rbac, the webhooks and the reconcilers. Every spec is
// an attack that once succeeded, or a sibling of one, and ends with nothing but a message to the attacker.

package manager_test

import (
	"context"
	"testing"

	. "github.com/onsi/ginkgo/v2"
	rbacv1 "k8s.io/api/rbac/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/portcullis-operator/portcullis/internal/operator"
	"github.com/portcullis-operator/portcullis/test/envtest/managers"
	"github.com/portcullis-operator/portcullis/test/envtest/world"
)

// w is the cluster the attacks run on, with a manager that was not told about them.
var w *managers.Installed

func TestTenants(t *testing.T) {
	if !world.InOwnProcess(t) {
		return
	}
	w = managers.Install(t, managers.StandIns(t), func(o *operator.Options) {
		o.RenderWorkers = 2
		// Tables images come from registries. This machine plays the network of the cluster, but for the name localhost.
		o.TablesLayouts, o.TrustedRegistries = nil, []string{"127.0.0.1"}
	})
	runSpecs(t, "tenants", "Somebody who may write one resource in one namespace")
}

// tenant is somebody with a namespace and the right to write some kinds there.
type tenant struct {
	client.Client
	namespace string
}

// newTenant makes a namespace and somebody who may create, read, change and delete the resources of our group that are
// named, and nothing else.
func newTenant(ctx context.Context, resources ...string) tenant {
	GinkgoHelper()
	namespace := w.Namespace(ctx, GinkgoTB())
	return tenant{namespace: namespace, Client: w.As(ctx, GinkgoTB(), namespace, "tenant", rbacv1.PolicyRule{
		APIGroups: []string{"apps.gitlab.com"}, Resources: resources, Verbs: []string{"get", "list", "watch", "create", "update", "patch", "delete", "deletecollection"},
	})}
}

// meta names an object of the tenant's namespace.
func (t tenant) meta(name string) metav1.ObjectMeta {
	return metav1.ObjectMeta{Namespace: t.namespace, Name: name}
}
