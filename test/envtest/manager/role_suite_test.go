//go:build bridge

// The suite in the files role_* starts the whole manager as its own ServiceAccount, with the rights of config/rbac and no others, on
// an API server that lets nobody block the deletion of an owner without a right to its finalizers. Every answer that
// something is forbidden is counted, also those that nobody would see in a status.

package manager_test

import (
	"testing"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/portcullis-operator/portcullis/internal/operator"
	"github.com/portcullis-operator/portcullis/test/envtest/managers"
	"github.com/portcullis-operator/portcullis/test/envtest/world"
	"github.com/portcullis-operator/portcullis/test/polling"
)

const (
	// home is the namespace of the manager, and place that of what it looks after.
	home, place = managers.Home, "gitlab"
)

var (
	live   client.Client
	denied *managers.Requests
)

func TestRole(t *testing.T) {
	if !world.InOwnProcess(t) {
		return
	}
	server := world.Start(t, world.Own(t), world.Policies(t), world.Routing(t), world.KEDA(t))
	installed := managers.InstallOn(t, server, managers.StandIns(t), func(o *operator.Options) { o.WrapManager = polling.Disable })
	live, denied = installed.Live, installed.Denied
	BeforeSuite(func(ctx SpecContext) {
		Expect(live.Create(ctx, &corev1.Namespace{ObjectMeta: metav1.ObjectMeta{Name: place}})).To(Succeed())
	})
	runSpecs(t, "role", "The manager with the rights of config/rbac and no others")
}

func expectNothingDenied() {
	Expect(denied.All()).To(BeEmpty(), "the manager asked for what it may not")
}
