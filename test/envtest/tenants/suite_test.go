//go:build bridge

// Package tenants_test attacks the manager from the position of somebody who may write one kind of resource in one
// namespace: with exactly these rights, against the roles of config/rbac, the webhooks and the reconcilers. Every spec is
// an attack that once succeeded, or a sibling of one, and ends with nothing but a message to the attacker.
package tenants_test

import (
	"context"
	"testing"
	"time"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	rbacv1 "k8s.io/api/rbac/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
	logf "sigs.k8s.io/controller-runtime/pkg/log"
	"sigs.k8s.io/controller-runtime/pkg/log/zap"

	"github.com/portcullis-operator/portcullis/internal/operator"
	"github.com/portcullis-operator/portcullis/test/envtest/world"
)

const (
	// patience is how long a step may take on a busy machine.
	patience = 4 * time.Minute
	poll     = 20 * time.Millisecond
)

// w is the cluster the attacks run on, with a manager that was not told about them.
var w *world.Installed

func TestMain(m *testing.M) { world.Main(m) }

func TestTenants(t *testing.T) {
	logf.SetLogger(zap.New(zap.WriteTo(GinkgoWriter)))
	RegisterFailHandler(Fail)
	w = world.Install(t, world.StandIns(t), func(o *operator.Options) {
		o.RenderWorkers = 2
		// Tables images come from registries. This machine plays the network of the cluster, but for the name localhost.
		o.TablesLayouts, o.TrustedRegistries = nil, []string{"127.0.0.1"}
	})
	RunSpecs(t, "Somebody who may write one resource in one namespace")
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
