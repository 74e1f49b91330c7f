package harbor_test

import (
	"context"
	"math/rand/v2"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"time"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	corev1 "k8s.io/api/core/v1"
	apimeta "k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/client-go/util/workqueue"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	"github.com/portcullis-operator/portcullis/api/harbor/v1alpha1"
	"github.com/portcullis-operator/portcullis/internal/harbor/connection"
	"github.com/portcullis-operator/portcullis/internal/harbor/wake"
	"github.com/portcullis-operator/portcullis/internal/harborclient"
	"github.com/portcullis-operator/portcullis/internal/testing/fakeharbor"
)

// These helpers set up what surrounds the resources of a spec: Harbor, the connections and the cluster.
// A stage (suite_test.go) is one namespace with its Harbor and its operator.

// usesRealHarbor reports whether the suite runs against the Harbor at HARBOR_URL, instead of the simulator.
func usesRealHarbor() bool { return os.Getenv("HARBOR_URL") != "" }

// seedCount returns how many seeds a random spec tries: HARBOR_SEEDS, or else its own default.
func seedCount(byDefault uint64) uint64 {
	seeds, err := strconv.ParseUint(os.Getenv("HARBOR_SEEDS"), 10, 64)
	if err != nil {
		return byDefault
	}
	return seeds
}

// oneOf returns a random choice. Repeating a choice makes it more likely.
func oneOf[T any](random *rand.Rand, choices ...T) T { return choices[random.IntN(len(choices))] }

// asAdmin returns a client with which a spec does what a person does in Harbor.
func (s *stage) asAdmin() *harborclient.Client {
	GinkgoHelper()

	admin, err := harborclient.New(harborclient.Options{
		BaseURL:  s.harbor.URL,
		Username: fakeharbor.Admin,
		Password: fakeharbor.Password,
		Timeout:  time.Minute,
	})
	Expect(err).NotTo(HaveOccurred())
	return admin
}

// otherTeam uses the same Harbor from another cluster.
func (s *stage) otherTeam(ctx context.Context) *stage { return openFor(ctx, GinkgoTB(), s.harbor) }

// backUpHarbor returns what restores Harbor. A real one needs the shell commands HARBOR_BACKUP and HARBOR_RESTORE,
// which get a file for the dump as $1.
func (s *stage) backUpHarbor(ctx context.Context) (restore func()) {
	GinkgoHelper()

	if !usesRealHarbor() {
		return s.harbor.Backup()
	}

	dump := filepath.Join(GinkgoT().TempDir(), "dump")
	run := func(variable string) {
		if os.Getenv(variable) == "" {
			Skip(variable + " is not set")
		}
		out, err := exec.CommandContext(ctx, "sh", "-c", os.Getenv(variable), "sh", dump).CombinedOutput()
		Expect(err).NotTo(HaveOccurred(), "%s", out)
	}
	run("HARBOR_BACKUP")
	return func() { run("HARBOR_RESTORE") }
}

// addConnection adds a connection that has logged in with the credentials of the stage.
func (s *stage) addConnection(ctx context.Context, name, address string) *v1alpha1.HarborConnection {
	GinkgoHelper()

	added := s.addNewConnection(ctx, name, address)
	markLoggedIn(ctx, added)
	return added
}

// createLoggedIn creates a connection that resources may use at once.
func createLoggedIn(ctx context.Context, harborConnection client.Object) {
	GinkgoHelper()

	create(ctx, harborConnection)
	markLoggedIn(ctx, harborConnection)
}

// markLoggedIn gives a connection the status of a successful check, without a request to Harbor.
func markLoggedIn(ctx context.Context, harborConnection client.Object) {
	GinkgoHelper()

	patchStatus(ctx, harborConnection, `"authenticated":true,"conditions":[{"type":"Ready","status":"True",`+
		`"reason":"Authenticated","message":"","lastTransitionTime":"2026-01-01T00:00:00Z"}]`)
}

// addNewConnection adds a connection with the credentials of the stage, which has not been reconciled yet.
func (s *stage) addNewConnection(ctx context.Context, name, address string) *v1alpha1.HarborConnection {
	GinkgoHelper()

	added := &v1alpha1.HarborConnection{ObjectMeta: s.at(name)}
	added.Spec.BaseURL = address
	added.Spec.Credentials = &v1alpha1.Credentials{
		Username: fakeharbor.Admin, PasswordSecretRef: v1alpha1.SecretReference{Name: "harbor"},
	}
	create(ctx, added)
	return added
}

// connectAs lets the stage's connection log in with another account.
func (s *stage) connectAs(ctx context.Context, username string) {
	GinkgoHelper()

	harbor := &v1alpha1.HarborConnection{ObjectMeta: s.at("harbor")}
	patchSpec(ctx, harbor, `"credentials":{"username":`+asJSON(username)+`}`)
}

// restartForgettingPasswords restarts the operator without the credentials that it has read so far.
func (s *stage) restartForgettingPasswords() {
	s.settings.Connections = &connection.Resolver{Cached: operator, Secrets: operator}
	s.restart()
}

// trackWakeUps restarts the operator, and returns the queue in which it wakes the resources of a kind.
func (s *stage) trackWakeUps(ctx context.Context, kind string) workqueue.TypedInterface[reconcile.Request] {
	GinkgoHelper()

	queue := workqueue.NewTypedRateLimitingQueue(workqueue.DefaultTypedControllerRateLimiter[reconcile.Request]())
	DeferCleanup(queue.ShutDown)
	s.settings.Wake = wake.NewTracker()
	Expect(s.settings.Wake.Source(kind).Start(ctx, queue)).To(Succeed())
	s.restart()
	return queue
}

// deleteNamespace begins to delete the namespace, with its Secrets first.
func (s *stage) deleteNamespace(ctx context.Context) {
	GinkgoHelper()

	requestDeletion(ctx, &corev1.Namespace{Name: s.namespace})
	Expect(w.Live.DeleteAllOf(ctx, &corev1.Secret{}, client.InNamespace(s.namespace))).To(Succeed())
}

// scoped lists some namespaces only, so that each stage is a cluster of its own. Its Harbor may have the port of an
// earlier one, and the resources that an earlier spec left would then own its objects.
type scoped struct {
	client.Reader

	namespaces []string
}

func (s scoped) List(ctx context.Context, list client.ObjectList, options ...client.ListOption) error {
	if (&client.ListOptions{}).ApplyOptions(options).Namespace != "" {
		return s.Reader.List(ctx, list, options...)
	}

	var all []runtime.Object
	for _, namespace := range s.namespaces {
		part := list.DeepCopyObject().(client.ObjectList)
		if err := s.Reader.List(ctx, part, append(options, client.InNamespace(namespace))...); err != nil {
			return err
		}
		items, err := apimeta.ExtractList(part)
		if err != nil {
			return err
		}
		all = append(all, items...)
	}
	return apimeta.SetList(list, all)
}
